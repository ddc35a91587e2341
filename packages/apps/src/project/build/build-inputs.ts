/**
 * Describes everything that a build reads: settings, Dockerfile, contexts and base images. The
 * image store keeps the description beside the image's name, so that a later start can skip the
 * build. If an input cannot be read, there is no description, and the image is built.
 */
import { createHash } from "node:crypto";
import type { Clock } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { isRemoteContext } from "@sagong/compose";
import type { NamedImage } from "@sagong/node/images";
import { IMAGE_CONTEXT, isSameImage } from "./base-images.ts";
import { credentialPatterns, ignoredPatterns } from "./build-files.ts";
import { FilePatterns } from "./file-patterns.ts";
import { parseGitContext, readGitVersion } from "./git-context.ts";
import { type PlannedBuild, settingsText } from "./plan-builds.ts";
import {
  type ContextFile,
  digestOfContent,
  digestOfStats,
  lastChangeMs,
  scanContext,
} from "./scan-context.ts";

export interface BuildInputs {
  /** Digest of the settings, the Dockerfile and the commits of remote contexts. */
  readonly settings: string;
  readonly files: readonly ContextFile[];
  /** Digest of the files' attributes. */
  readonly stats: string;
  /** Whether the files are old enough that any further change would give them new timestamps. */
  readonly isSettled: boolean;
}

/** An image in the builder's own store. */
export interface BuilderImage {
  readonly id: string;
  readonly name: string;
}

export interface InputsRecord {
  readonly settings: string;
  readonly bases: string;
  readonly content: string;
  /** Empty if the attributes do not prove that the content is the same. */
  readonly stats: string;
  /** Digest of the image's own ids in the builder's store. Empty unless other builds need it there. */
  readonly ids: string;
}

const ANNOTATION = "sagong.dev/build-inputs";
/** Images without this version may contain credentials, so they never count as current. */
export const INPUTS_VERSION = "2";
/** FAT has the coarsest file timestamps, in steps of two seconds. */
const TIME_STEP_MS = 2_000;

/** Undefined if the inputs cannot be known. Throws if one of them cannot be read. */
export async function readInputs(
  { build, dockerfile, bases }: PlannedBuild,
  { io, clock, dataDir }: { readonly io: Io; readonly clock: Clock; readonly dataDir: string },
): Promise<BuildInputs | undefined> {
  if (!bases.isComplete && !isRemoteContext(build.context)) return undefined;
  const startMs = clock.wallMs();
  const texts = [INPUTS_VERSION, settingsText(build), dockerfile];
  let files: readonly ContextFile[] = [];
  for (const [at, context] of [build.context, ...Object.values(build.contexts)].entries()) {
    const git = parseGitContext(context);
    if (git) texts.push(await readGitVersion(git, io));
    if (git || context.startsWith(IMAGE_CONTEXT)) continue;
    if (isRemoteContext(context)) return undefined;
    // Builders differ in what they ignore in additional contexts, so all files there count.
    const ignored =
      at === 0 ? ignoredPatterns(build, dataDir) : credentialPatterns(context, dataDir);
    const found = scanContext(context, new FilePatterns(ignored));
    files = files.concat(found.map((file) => ({ ...file, name: `${at}/${file.name}` })));
  }
  const isSettled = lastChangeMs(files) < startMs - TIME_STEP_MS;
  // Equal attributes stand for equal content, and the content's digest includes the names.
  const stats = digestOf([digestOfStats(files), files.map(({ name }) => name)]);
  return { settings: digestOf(texts), files, stats, isSettled };
}

/** Digest of the ids that the base images have in the builder's store. */
export function digestOfBases({ bases }: PlannedBuild, images: readonly BuilderImage[]): string {
  return digestOf(bases.names.map((base) => idsOf(base, images)));
}

export function idsOf(name: string, images: readonly BuilderImage[]): readonly string[] {
  return images
    .filter((image) => isSameImage(image.name, name))
    .map(({ id }) => id)
    .toSorted();
}

/**
 * Reads the files' content only if no image in `known` has a record with the same file attributes.
 */
export async function describeInputs(
  { settings, files, stats, isSettled }: BuildInputs,
  {
    bases,
    ids,
    known,
  }: Pick<InputsRecord, "bases" | "ids"> & { readonly known: readonly NamedImage[] },
  signal: AbortSignal,
): Promise<InputsRecord> {
  const same = known.map(recordOf).find((record) => record?.stats === stats);
  const content = same?.content ?? (await digestOfContent(files, signal));
  return { settings, bases, content, stats: isSettled ? stats : "", ids };
}

export function isBuiltFrom(
  image: NamedImage,
  { settings, bases, content }: InputsRecord,
): boolean {
  const own = recordOf(image);
  return own?.settings === settings && own.bases === bases && own.content === content;
}

export function recordOf({ target }: NamedImage): InputsRecord | undefined {
  const [settings, bases = "", content = "", stats = "", ids = ""] =
    target.annotations?.[ANNOTATION]?.split(",") ?? [];
  return settings === undefined ? undefined : { settings, bases, content, stats, ids };
}

export function withRecord(
  target: NamedImage["target"],
  { settings, bases, content, stats, ids }: InputsRecord,
): NamedImage["target"] {
  return {
    ...target,
    annotations: { [ANNOTATION]: [settings, bases, content, stats, ids].join(",") },
  };
}

export function digestOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex");
}
