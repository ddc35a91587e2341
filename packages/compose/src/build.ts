/** The model of `build` in a compose file. It does not depend on the program that builds. */
export interface Build {
  /** Absolute path of a folder, or the URL of a Git repository or an archive. */
  readonly context: string;
  /** Absolute, or relative to the context. */
  readonly dockerfile?: string | undefined;
  /** Content of the Dockerfile, if the compose file contains it. */
  readonly dockerfileText?: string | undefined;
  /** Names of the image besides the service's `image`. */
  readonly tags: readonly string[];
  readonly args: readonly BuildArgument[];
  readonly labels: Readonly<Record<string, string>>;
  readonly target?: string | undefined;
  readonly platform?: string | undefined;
  /** Additional contexts by name: folders or URLs, such as `docker-image://alpine`. */
  readonly contexts: Readonly<Record<string, string>>;
  /** Additional contexts that use another service's image, by context name. */
  readonly serviceContexts: Readonly<Record<string, ServiceBuild>>;
  readonly secrets: readonly BuildSecret[];
  /** Agents and keys, as `ID` or `ID=PATH`. */
  readonly ssh: readonly string[];
  readonly network?: "host" | "none" | undefined;
  /** Entries of the form `HOST:ADDRESS`. */
  readonly extraHosts: readonly string[];
  readonly shmBytes?: number | undefined;
  /** Entries of the form `NAME=SOFT:HARD`. */
  readonly ulimits: readonly string[];
  readonly cacheFrom: readonly string[];
  readonly usesCache: boolean;
  /** Stages that never use the cache. */
  readonly uncachedStages: readonly string[];
  /** Whether a build asks the registry for newer base images. */
  readonly pullsBases: boolean;
  /** Whether each start builds the image, even without a change. */
  readonly isAlwaysBuilt: boolean;
}

/** The build settings of a service. The service's profile may be disabled. */
export interface ServiceBuild {
  readonly service: string;
  readonly image: string;
  readonly build: Build;
}

export interface BuildArgument {
  readonly name: string;
  /** Undefined if the variable is not set. The Dockerfile's default then applies. */
  readonly value: string | undefined;
  /** Whether the value must not be shown. */
  readonly isSecret: boolean;
}

export type BuildSecret =
  | { readonly id: string; readonly file: string }
  | { readonly id: string; readonly value: string };

/** Whether a context is a URL. Other contexts are folders. */
export function isRemoteContext(context: string): boolean {
  return /^(?:[a-z][-+.a-z\d]*:\/\/|git@|github\.com\/)/.test(context);
}
