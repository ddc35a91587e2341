/**
 * Prepares the folders that containers share with this machine: the targets of `sync` rules with
 * the image's files, single mounted files, and volumes that begin with the image's content.
 */
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import type { Workload } from "@sagong/compose";
import {
  hostPlatform,
  ImageError,
  type ImageStore,
  type NamedImage,
  unpackImage,
} from "@sagong/node/images";
import { newUserNamespace } from "@sagong/node/runtime";
import { removeFolder } from "@sagong/orchestrator/parts";
import type { Io } from "../../terminal.js";
import { copyPath, type StagedFiles, stagedPath } from "./copy-path.js";

export interface StagingContext {
  readonly store: ImageStore;
  /** Undefined if the image is not on this machine. */
  readonly image: NamedImage | undefined;
  /** Folder for the files of this service and image. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /** Set if the users of containers have subordinate ids, which only a user namespace can give to files. */
  readonly withoutRoot?: Pick<Io, "program" | "env"> | undefined;
}

/**
 * The arguments: image, folder in the image, place, then the command `sagong`. The whole image is
 * needed if a file in the folder is a link to one elsewhere.
 */
const UNPACK_SCRIPT = `
image=$1 folder=$2 place=$3 root=$3.image; shift 3
rm -rf "$root"
"$@" image unpack "$image" "$root" --path="$folder" || "$@" image unpack "$image" "$root"
if [ -e "$root$folder" ]; then mv -T "$root$folder" "$place"; fi
rm -rf "$root"`;

export async function stageFiles(
  workload: Workload,
  { store, image, folder, signal, withoutRoot }: StagingContext,
): Promise<readonly StagedFiles[]> {
  removeFolder(folder);
  const staged: StagedFiles[] = [];
  const targets = stagedTargets(workload);
  for (const { target, file } of targets) {
    if (stagedPath(staged, target) !== undefined) continue; // Part of another one.
    const place = join(folder, String(staged.length));
    if (file !== undefined) {
      const source = join(place, basename(target));
      copyPath(file, source);
      staged.push({ target, source });
      continue;
    }
    const isSynced = targets.some(
      (one) => !one.isVolume && stagedPath([{ target, source: place }], one.target) !== undefined,
    );
    const context = { store, signal, withoutRoot: isSynced ? undefined : withoutRoot };
    if (image) await unpackFolder(target, place, { ...context, image });
    // The image has no such folder.
    mkdirSync(place, { recursive: true });
    if (isSynced && withoutRoot) shareWithAllUsers(place);
    staged.push({ target, source: place });
  }
  return staged;
}

/**
 * Creates the named volumes that do not exist yet. Like in Docker, they begin with the image's files
 * and their owners.
 */
export async function createVolumes(
  { mounts }: Pick<Workload, "mounts">,
  volumesFolder: string,
  { store, image, signal, withoutRoot }: Omit<StagingContext, "folder">,
): Promise<void> {
  for (const { target, source } of mountedPaths(mounts)) {
    if (dirname(source) !== volumesFolder || existsSync(source) || !image) continue;
    await unpackFolder(target, source, { store, image, signal, withoutRoot });
    mkdirSync(source, { recursive: true });
  }
}

interface StagedTarget {
  readonly target: string;
  /** The file of this machine that is mounted there; undefined for a folder. */
  readonly file?: string | undefined;
  /** Whether only the containers write there. */
  readonly isVolume?: boolean;
}

/**
 * Makes the files writable for all users of a container. The files cannot belong to their owner in
 * the image, because this program must replace them. The permissions of a parent folder keep the
 * machine's other users out.
 */
function shareWithAllUsers(place: string): void {
  chmodSync(dirname(place), 0o700);
  execFileSync("chmod", ["-R", "go+u", "--", place]);
}

/** Outer folders come first. Folders that the container shares with this machine anyway need no copy. */
function stagedTargets({ watch = [], mounts, build }: Workload): readonly StagedTarget[] {
  const paths = mountedPaths(mounts);
  const folders = paths.filter(({ source }) => !isFile(source));
  const synced = watch
    .flatMap(({ target, path }) => (target === undefined ? [] : [{ target, path }]))
    .filter(({ target }) => stagedPath(folders, target) === undefined)
    .map(({ target, path }) => ({
      target: target.replace(/(?<=.)\/+$/, ""),
      file: isFile(path) ? path : undefined,
    }));
  const files = paths
    .filter(({ source }) => isFile(source))
    .map(({ target, source }) => ({ target, file: source }));
  // Docker copies the image's files into a new anonymous volume.
  const volumes = mounts.filter(
    ({ storage }) =>
      build !== undefined &&
      storage.kind === "direct" &&
      storage.volume.emptyDir !== undefined &&
      storage.volume.emptyDir.medium === undefined,
  );
  return [
    ...synced,
    ...files,
    ...volumes.map(({ path }) => ({ target: path, isVolume: true })),
  ].toSorted((a, b) => a.target.length - b.target.length);
}

async function unpackFolder(
  target: string,
  place: string,
  { store, image, signal, withoutRoot }: Omit<StagingContext, "folder"> & { image: NamedImage },
): Promise<void> {
  mkdirSync(dirname(place), { recursive: true });
  if (withoutRoot) {
    const copy = { image: image.target.digest, folder: target, place };
    return unpackWithOwners(copy, { ...withoutRoot, signal });
  }
  const opened = await store.openImage(image.target, hostPlatform(), image.name);
  const root = `${place}.image`;
  try {
    await unpackImage(store, opened, root, { within: target, signal });
  } catch (error) {
    if (!(error instanceof ImageError) || signal.aborted) throw error;
    // A file there is a link to one elsewhere in the image.
    await unpackImage(store, opened, root, { signal });
  }
  const found = join(root, target);
  if (existsSync(found)) renameSync(found, place);
  rmSync(root, { recursive: true, force: true });
}

/** Files and folders of this machine that the containers use directly. */
export function mountedPaths(mounts: Workload["mounts"]): readonly StagedFiles[] {
  return mounts.flatMap(({ path: target, storage }) => {
    const source = storage.kind === "direct" ? storage.volume.hostPath?.path : undefined;
    return source === undefined ? [] : [{ target, source }];
  });
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

/**
 * Copies a folder of an image to `place` for a user without root. Its files get the subordinate ids
 * that are their owners in containers. Creates nothing if the image has no such folder.
 */
async function unpackWithOwners(
  { image, folder, place }: Readonly<Record<"image" | "folder" | "place", string>>,
  { program, env, signal }: Pick<Io, "program" | "env" | "signal">,
): Promise<void> {
  const script = ["/bin/sh", "-ec", UNPACK_SCRIPT, "unpack", image, folder, place, ...program];
  const [unshare, ...words] = [...newUserNamespace(), ...script];
  await promisify(execFile)(unshare, words, { env, signal });
}
