/**
 * Computes a digest of a build's inputs that is the same in every folder and on every machine.
 * Builds are not reproducible, so only this digest shows that two images have the same sources. Pure.
 */
import { type Build, isRemoteContext } from "@sagong/compose";
import { addsDownloads, IMAGE_CONTEXT, isSameImage } from "./base-images.ts";
import { type BuilderImage, digestOf, idsOf, INPUTS_VERSION } from "./build-inputs.ts";
import { type PlannedBuild, settingsText } from "./plan-builds.ts";

/** The inputs of a build, apart from the settings and the Dockerfile. */
export interface BuildSources {
  /** Digest of the files in the contexts. */
  readonly content: string;
  readonly builderImages: readonly BuilderImage[];
  /** The patterns of the ignored files. Some builders also apply them to additional contexts. */
  readonly ignored: readonly string[];
  /** The project's other builds that this one uses, each with its own digest. */
  readonly needed: readonly {
    readonly tags: readonly string[];
    readonly inputs: string | undefined;
  }[];
}

/** Undefined if an input is unknown or secret, or if the settings ask for a new build. */
export function portableInputs(planned: PlannedBuild, sources: BuildSources): string | undefined {
  const { build, dockerfile, bases } = planned;
  if (dockerfile === undefined || !bases.isComplete || addsDownloads(dockerfile)) return undefined;
  if (wantsNewBuild(build) || hasSecrets(build) || hasRemoteFiles(build)) return undefined;
  const versions = bases.names.map((name) => versionOfBase(name, sources));
  if (versions.includes(undefined)) return undefined;
  const contexts = Object.entries(build.contexts).map(([name, context]) => [
    name,
    context.startsWith(IMAGE_CONTEXT) ? context : "",
  ]);
  const settings = settingsText({
    ...build,
    context: "",
    dockerfile: undefined,
    contexts: Object.fromEntries(contexts),
    platform: build.platform ?? `linux/${process.arch}`,
  });
  const ignored = contexts.length > 0 ? sources.ignored : [];
  return digestOf([INPUTS_VERSION, settings, dockerfile, sources.content, ignored, versions]);
}

function wantsNewBuild({ isAlwaysBuilt, pullsBases, usesCache, uncachedStages }: Build): boolean {
  return isAlwaysBuilt || pullsBases || !usesCache || uncachedStages.length > 0;
}

/** A digest with a secret would let its readers test guesses. One without it would miss a change. */
function hasSecrets({ args, secrets, ssh }: Build): boolean {
  return args.some(({ isSecret }) => isSecret) || secrets.length > 0 || ssh.length > 0;
}

function hasRemoteFiles({ context, contexts }: Build): boolean {
  return [context, ...Object.values(contexts)].some(
    (one) => isRemoteContext(one) && !one.startsWith(IMAGE_CONTEXT),
  );
}

/** Undefined for a tag that the builder does not list. Docker lists no image that a build has pulled. */
function versionOfBase(name: string, { needed, builderImages }: BuildSources): string | undefined {
  if (name.includes("@sha256:")) return name;
  const own = needed.find(({ tags }) => tags.some((tag) => isSameImage(tag, name)));
  if (own) return own.inputs;
  const ids = idsOf(name, builderImages).map((id) => id.replace(/^sha256:/, ""));
  // With several images of this name, it is unknown which one the builder has used.
  return new Set(ids).size === 1 ? ids[0] : undefined;
}
