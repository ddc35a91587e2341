/** Translates the build of a service into a request for one builder. Pure. */
import type { Build } from "@sagong/compose";
import { hasBindMounts, IMAGE_CONTEXT } from "./base-images.ts";
import type { BuilderName, BuildRequest } from "./builders.ts";

export interface BuilderTraits {
  readonly builder: BuilderName;
  /** Whether steps run with `chroot`, which shares this machine's network and `/dev/shm`. */
  readonly isChroot: boolean;
}

export interface BuildFlags extends Pick<
  BuildRequest,
  "buildArgs" | "target" | "platform" | "cache"
> {
  readonly flags: readonly string[];
  /**
   * Environment variables for the builder. They carry the secret values, because all users could
   * read secrets in arguments.
   */
  readonly variables: Readonly<Record<string, string>>;
}

export function buildFlags(
  build: Build,
  dockerfile: string | undefined,
  { builder }: BuilderTraits,
): BuildFlags {
  const isDocker = builder === "docker";
  const args = build.args.filter(({ value }) => value !== undefined);
  const variables: Record<string, string> = {};
  for (const { name, value = "", isSecret } of args) if (isSecret) variables[name] = value;
  const secrets = build.secrets.map((secret, at) => {
    if ("file" in secret) return `id=${secret.id},src=${secret.file}`;
    variables[`SAGONG_BUILD_SECRET_${at}`] = secret.value;
    return `id=${secret.id},env=SAGONG_BUILD_SECRET_${at}`;
  });
  const services = Object.entries(build.serviceContexts).map(
    ([name, { image }]) => `${name}=${IMAGE_CONTEXT}${image}`,
  );
  const flags = [
    ...repeatFlag("--label", keyValueArguments(build.labels)),
    ...repeatFlag("--build-context", [...keyValueArguments(build.contexts), ...services]),
    ...repeatFlag("--secret", secrets),
    ...repeatFlag("--ssh", build.ssh),
    ...repeatFlag("--network", build.network === undefined ? [] : [build.network]),
    ...repeatFlag("--add-host", build.extraHosts),
    ...repeatFlag("--shm-size", build.shmBytes === undefined ? [] : [String(build.shmBytes)]),
    ...repeatFlag("--ulimit", build.ulimits),
    ...repeatFlag("--cache-from", isDocker ? build.cacheFrom : []),
    ...repeatFlag("--no-cache-filter", isDocker ? build.uncachedStages : []),
    ...(pullsBases(build) ? [isDocker ? "--pull" : "--pull=always"] : []),
  ];
  // buildah and podman have no filter for stages. Their cache also misses changes of mounted files.
  const needsAllSteps =
    !isDocker && (build.uncachedStages.length > 0 || hasBindMounts(dockerfile ?? ""));
  return {
    buildArgs: args.map(({ name, value, isSecret }) => (isSecret ? name : `${name}=${value}`)),
    target: build.target,
    platform: build.platform,
    cache: build.usesCache && !needsAllSteps,
    flags,
    variables,
  };
}

/** The keys of `build` that this builder ignores, each with the reason. */
export function ignoredKeys(
  build: Build,
  { builder, isChroot }: BuilderTraits,
): readonly (readonly [key: string, reason: string])[] {
  const inChroot = `${builder} runs the steps with chroot here (BUILDAH_ISOLATION)`;
  const keys = [
    [
      "cache_from",
      builder !== "docker" && build.cacheFrom.length > 0,
      `${builder} cannot read Docker's caches`,
    ],
    ["network", isChroot && build.network === "none", inChroot],
    ["shm_size", isChroot && build.shmBytes !== undefined, inChroot],
    [
      "pull",
      build.pullsBases && !pullsBases(build),
      "no registry has the image of another service",
    ],
  ] as const;
  return keys.filter(([, isIgnored]) => isIgnored).map(([key, , reason]) => [key, reason]);
}

function pullsBases({ pullsBases: isWanted, serviceContexts }: Build): boolean {
  return isWanted && Object.keys(serviceContexts).length === 0;
}

function repeatFlag(flag: string, values: readonly string[]): readonly string[] {
  return values.flatMap((value) => [flag, value]);
}

function keyValueArguments(values: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}
