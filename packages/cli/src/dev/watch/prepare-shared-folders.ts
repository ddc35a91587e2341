/**
 * Prepares the folders that containers share with this machine: the targets of `sync` rules with
 * the image's files, single mounted files, and volumes that begin with the image's content.
 */
import { existsSync, mkdirSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Workload } from "@sagong/orchestrator/import";
import {
  hostPlatform,
  ImageError,
  type ImageStore,
  type NamedImage,
  unpackImage,
} from "@sagong/orchestrator/images";
import { copyPath, stagedPath, type StagedFiles } from "./copy-path.js";

export interface StagingContext {
  readonly store: ImageStore;
  /** Undefined if the image is not on this machine. */
  readonly image: NamedImage | undefined;
  /** Folder for the files of this service and image. */
  readonly folder: string;
  readonly signal: AbortSignal;
}

export async function stageFiles(
  workload: Workload,
  { store, image, folder, signal }: StagingContext,
): Promise<readonly StagedFiles[]> {
  rmSync(folder, { recursive: true, force: true });
  const staged: StagedFiles[] = [];
  for (const { target, file } of stagedTargets(workload)) {
    if (stagedPath(staged, target) !== undefined) continue; // Part of another one.
    const place = join(folder, String(staged.length));
    if (file !== undefined) {
      const source = join(place, basename(target));
      copyPath(file, source);
      staged.push({ target, source });
      continue;
    }
    if (image) await unpackFolder(target, place, { store, image, signal });
    // The image has no such folder.
    mkdirSync(place, { recursive: true });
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
  { store, image, signal }: Omit<StagingContext, "folder">,
): Promise<void> {
  for (const { target, source } of mountedPaths(mounts)) {
    if (dirname(source) !== volumesFolder || existsSync(source) || !image) continue;
    await unpackFolder(target, source, { store, image, signal });
    mkdirSync(source, { recursive: true });
  }
}

interface StagedTarget {
  readonly target: string;
  /** The file of this machine that is mounted there; undefined for a folder. */
  readonly file?: string | undefined;
}

/** Outer folders come first. Folders that the container shares with this machine anyway need no copy. */
function stagedTargets({ watch = [], mounts, buildArguments }: Workload): readonly StagedTarget[] {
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
  // Docker copies the image's files into a new volume without a name.
  const volumes = mounts.filter(
    ({ storage }) =>
      buildArguments !== undefined &&
      storage.kind === "direct" &&
      storage.volume.emptyDir !== undefined &&
      storage.volume.emptyDir.medium === undefined,
  );
  return [...synced, ...files, ...volumes.map(({ path }) => ({ target: path }))].toSorted(
    (a, b) => a.target.length - b.target.length,
  );
}

async function unpackFolder(
  target: string,
  place: string,
  { store, image, signal }: Pick<StagingContext, "store" | "signal"> & { image: NamedImage },
): Promise<void> {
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
  mkdirSync(dirname(place), { recursive: true });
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
