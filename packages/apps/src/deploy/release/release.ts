/**
 * A release, and the rules for a project's list of releases. Lists are sorted by number. Pure.
 *
 * R1 The newest release that has succeeded is the current one. One write therefore completes a release.
 * R2 A number is never used twice, because the newest release is always kept.
 */
import type { ReleaseSummary } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import { CommandError } from "@sagong/client/session";

export interface Release extends ReleaseSummary {
  readonly content: ReleaseContent;
}

export interface ReleaseContent {
  /** The objects as the project describes them. Those of the project's namespace name none. */
  readonly objects: readonly KubeObject[];
  /** The images by the names that `objects` use. */
  readonly images: Readonly<Record<string, ReleasedImage>>;
  /** For each ConfigMap and Secret that pods use: the first release that had its present data. */
  readonly versions: Readonly<Record<string, number>>;
  /** The Compose service of each workload. Empty for other projects. */
  readonly services: Readonly<Record<string, string>>;
  /** Missing in releases of older versions, which kept Compose variables in ConfigMaps and pod specs. */
  readonly hasSecretVariables?: boolean;
  /**
   * For each Compose workload: the paths outside of named volumes whose files must outlast its pods.
   * A workload is missing if its image could not be read, and in releases of older versions.
   */
  readonly anonymousPaths?: Readonly<Record<string, readonly string[]>>;
  /** The notes on the project. The next plan does not repeat them. */
  readonly notes?: readonly string[];
  /** Missing in releases of older versions. */
  readonly origin?: ProjectOrigin;
}

/** Recognizes the checkouts of one project. Git's marks end with the project's path in the repository. */
export interface ProjectOrigin {
  /** Addresses such as `github.com/ann/shop`. */
  readonly remotes: readonly string[];
  /** The repository's first commits. */
  readonly roots: readonly string[];
  /** The host name and the path. */
  readonly folder: string;
}

export interface ReleasedImage {
  /** The name that pods use. It has a digest unless none could be found. */
  readonly reference: string;
  /** Digest in the local image store, if the image is sent to the nodes. */
  readonly sentDigest?: string | undefined;
  /** Digest of the inputs of the image's build, if all of them are known. */
  readonly inputs?: string | undefined;
  /** Set if the image needs a login at its registry, which has it under `sentDigest`. */
  readonly isPrivate?: boolean;
  /** The image's `VOLUME` paths, if a Compose service needs them and they could be read. */
  readonly volumes?: readonly string[];
}

/** Number of recent releases that are kept. */
const RELEASES_KEPT = 10;

export function isCompose({ services }: ReleaseContent): boolean {
  return Object.keys(services).length > 0;
}

export function currentRelease<R extends ReleaseSummary>(releases: readonly R[]): R | undefined {
  return releases.findLast(({ state }) => state === "succeeded");
}

export function isUnfinished({ state }: ReleaseSummary): boolean {
  return state === "pending" || state === "reverting";
}

export function nextNumber(releases: readonly ReleaseSummary[]): number {
  return (releases.at(-1)?.number ?? 0) + 1;
}

/** The releases to keep. Failures never push out the current release or its predecessor. */
export function keptReleases<R extends ReleaseSummary>(releases: readonly R[]): readonly R[] {
  const current = currentRelease(releases);
  return releases.filter(
    (one, at) =>
      at >= releases.length - RELEASES_KEPT || one === current || one.number === current?.previous,
  );
}

/** Without a number, each rollback goes one release further back. Throws `CommandError`. */
export function rollbackTarget<R extends ReleaseSummary>(
  releases: readonly R[],
  number: number | undefined,
): R {
  const current = currentRelease(releases);
  if (!current) throw new CommandError("no release has succeeded, so none can be restored");
  // An interrupted release may run in part, so the way back leads to the current one.
  const wanted = number ?? (releases.some(isUnfinished) ? current.number : current.previous);
  if (wanted === undefined)
    throw new CommandError(
      `release ${current.restores ?? current.number} is the first release, so there is no earlier one`,
    );
  const found = releases.find((one) => one.number === wanted);
  if (found?.state === "succeeded") return found;
  const possible = releases.filter(({ state }) => state === "succeeded").map((one) => one.number);
  throw new CommandError(
    `release ${wanted} ${found ? "did not succeed" : "is not kept"}: expected one of ${possible.join(", ")}`,
  );
}
