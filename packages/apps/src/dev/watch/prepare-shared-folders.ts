/**
 * Prepares the folders that containers share with this machine. These hold the targets of `sync`
 * rules, filled with the image's files, and single mounted files.
 */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  realpathSync,
  renameSync,
  statSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import type { Workload } from "@sagong/compose";
import {
  hostPlatform,
  ImageError,
  type ImageStore,
  type NamedImage,
  unpackImage,
} from "@sagong/node/images";
import { removeFolder } from "@sagong/orchestrator/parts";
import { copyPath, type StagedFiles, stagedPath } from "./copy-path.ts";
import { ifPresent } from "./if-present.ts";

export interface StagingContext {
  readonly store: ImageStore;
  /** Undefined if the image is not on this machine. */
  readonly image: NamedImage | undefined;
  /** Folder for the files of this service and image. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /**
   * Whether container users have subordinate ids. This program cannot make such an id the owner of
   * a file.
   */
  readonly withoutRoot: boolean;
}

export async function stageFiles(
  workload: Workload,
  { store, image, folder, signal, withoutRoot }: StagingContext,
): Promise<readonly StagedFiles[]> {
  removeFolder(folder);
  const staged: StagedFiles[] = [];
  for (const { target, file } of stagedTargets(workload)) {
    if (stagedPath(staged, target) !== undefined) continue; // Part of another one.
    const place = join(folder, String(staged.length));
    if (file !== undefined) {
      const source = join(place, basename(target));
      copyPath(realpathSync(file), source);
      const { uid, gid } = statSync(file);
      if (process.geteuid?.() === 0) chownSync(source, uid, gid);
      staged.push({ target, source });
      continue;
    }
    if (image) await unpackFolder(target, place, { store, image, signal });
    // The image has no such folder.
    mkdirSync(place, { recursive: true });
    if (withoutRoot) makeWorldWritable(place);
    staged.push({ target, source: place });
  }
  return staged;
}

interface StagedTarget {
  readonly target: string;
  /** The file of this machine that is mounted there; undefined for a folder. */
  readonly file?: string | undefined;
}

/**
 * Makes the files writable for all users in a container. The files cannot keep the owner that they
 * have in the image, because this program must be able to replace them. A parent folder's
 * permissions keep the machine's other users out.
 */
function makeWorldWritable(place: string): void {
  chmodSync(dirname(place), 0o700);
  execFileSync("chmod", ["-R", "go+u", "--", place]);
}

/**
 * Outer folders come first. A folder needs no copy if the container already shares it with this
 * machine.
 */
function stagedTargets({ watch = [], mounts }: Workload): readonly StagedTarget[] {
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
  return [...synced, ...files].toSorted((a, b) => a.target.length - b.target.length);
}

async function unpackFolder(
  target: string,
  place: string,
  { store, image, signal }: Pick<StagingContext, "store" | "signal"> & { image: NamedImage },
): Promise<void> {
  mkdirSync(dirname(place), { recursive: true });
  const opened = await store.openImage(image.target, hostPlatform(), image.name);
  const root = `${place}.image`;
  try {
    await unpackImage(store, opened, root, { within: target, signal });
  } catch (error) {
    if (!(error instanceof ImageError) || signal.aborted) throw error;
    // A file in that folder links to a file elsewhere in the image.
    await unpackImage(store, opened, root, { signal });
  }
  const found = join(root, target);
  if (existsSync(found)) renameSync(found, place);
  removeTreeSync(root);
}

/** Files and folders of this machine that the containers use directly. */
export function mountedPaths(mounts: Workload["mounts"]): readonly StagedFiles[] {
  return mounts.flatMap(({ path: target, storage }) => {
    const source = storage.kind === "direct" ? storage.volume.hostPath?.path : undefined;
    return source === undefined ? [] : [{ target, source }];
  });
}

export function isFile(path: string): boolean {
  return ifPresent(() => statSync(path))?.isFile() ?? false;
}
