/**
 * Restores a volume's folder in two steps. `stageRestore()` downloads a snapshot beside the folder.
 * `commitRestore()` swaps the folders when no pod uses the volume.
 *
 * B3 No step deletes or changes the present data. The present folder only gets another name.
 * B4 Only a complete download can be committed.
 */
import { chmodSync, existsSync, lstatSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { IS_LINUX, removeTree, removeTreeSync, syncFolder } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { checkVolumeFiles, forgetVolumeFiles, makeVolumeFolder } from "@sagong/node/for-add-ons";
import type { ContainerRuntime } from "@sagong/node/runtime";
import { type BackupResults, isStopRequested } from "../annotations/index.ts";
import { type ClaimRepository, DUMP_SUFFIX } from "./claim-repository.ts";
import { pendingDumpPath } from "./pending-dump.ts";
import { SCRATCH_PREFIX } from "./run-restic.ts";

export interface RestoreChoice {
  /** The volume's folder. It need not exist. */
  readonly folder: string;
  readonly snapshot: string;
  readonly part: "files" | "dump";
}

const SYNC_TIMEOUT_MS = 600_000;

export async function stageRestore(
  repository: Pick<ClaimRepository, "address" | "list" | "restore">,
  { folder, snapshot, part }: RestoreChoice,
): Promise<BackupResults["stage"]> {
  const found = (await repository.list()).find(({ id }) => id === snapshot);
  if (!found || !/^[0-9a-f]+$/.test(snapshot) || !/^pvc-[\w-]+$/.test(found.folder))
    throw new Error(`${repository.address} has no backup ${snapshot} of a volume`);
  return stage(folder, async (download) => {
    const entry = part === "dump" ? found.folder + DUMP_SUFFIX : found.folder;
    await repository.restore(snapshot, entry, basename(download));
    // A link in place of the folder would give the pod a path of the machine.
    const stats = lstatSync(join(download, entry), { throwIfNoEntry: false });
    if (!(part === "dump" ? stats?.isFile() : stats?.isDirectory()))
      throw new Error(`the backup ${snapshot} in ${repository.address} has no ${part}`);
    renameSync(join(download, entry), join(download, "ready", part));
  });
}

/** Stages a folder of the pod's first container. Nothing is staged until that is stopped for good. */
export async function stageContainer(
  pod: Pod,
  { folder, path }: { readonly folder: string | undefined; readonly path: string | undefined },
  {
    runtime,
    signal,
  }: {
    readonly runtime: Pick<
      ContainerRuntime,
      "listContainers" | "listPodSandboxes" | "copyContainerFolder"
    >;
    readonly signal: AbortSignal;
  },
): Promise<BackupResults["stage-container"]> {
  const findLast = async () => {
    const sandboxes = (await runtime.listPodSandboxes()).filter(
      ({ config }) => config.uid === pod.metadata.uid,
    );
    return (await runtime.listContainers())
      .filter(
        ({ sandboxId, name }) =>
          name === pod.spec?.containers[0]?.name && sandboxes.some(({ id }) => id === sandboxId),
      )
      .toSorted((one, other) => one.createdAtMs - other.createdAtMs)
      .at(-1);
  };
  const last = await findLast();
  const copy = runtime.copyContainerFolder?.bind(runtime);
  if (!last?.writableFolder || !copy)
    throw new Error(`pod ${pod.metadata.name} has no container of the built-in runtime`);
  if (!folder || !path || !isStopRequested(pod) || last.phase !== "exited")
    return { isStaged: false };
  await stage(folder, async (download) => {
    const target = join(download, "ready", "files");
    mkdirSync(target);
    chmodSync(target, 0o777); // The mode of a new volume, if the container lacks the folder.
    await copy(last.id, { path, target, signal });
  });
  // A restart may have begun just before the request to stop.
  return { isStaged: (await findLast())?.id === last.id };
}

/** `fill` writes `ready/files` or `ready/dump` in the folder that it gets. */
async function stage(
  folder: string,
  fill: (download: string) => Promise<void>,
): Promise<BackupResults["stage"]> {
  const staged = stagedPath(folder);
  const download = `${staged}.partial`;
  for (const path of [staged, download]) await removeTree(path);
  mkdirSync(join(download, "ready"), { recursive: true, mode: 0o700 });
  try {
    await fill(download);
    if (IS_LINUX) await runTool("sync", ["--file-system", download], "", SYNC_TIMEOUT_MS);
    renameSync(join(download, "ready"), staged);
    return { path: staged };
  } finally {
    await removeTree(download);
  }
}

export async function commitRestore(
  folder: string,
  nowMs: number,
): Promise<BackupResults["commit"]> {
  const staged = stagedPath(folder);
  const [files, dump] = [join(staged, "files"), join(staged, "dump")];
  if (!existsSync(files) && !existsSync(dump))
    throw new Error(`no restored data waits for ${basename(folder)}: restore it again`);
  const stamp = timeText(nowMs).replaceAll(/[-:]/g, "");
  const previous = existsSync(folder) ? `${folder}.before-restore-${stamp}` : undefined;
  if (previous) renameSync(folder, previous);
  // After a power failure, the dump must not wait beside the previous data.
  await syncFolder(dirname(folder));
  rmSync(pendingDumpPath(folder), { force: true });
  forgetVolumeFiles(folder);
  if (existsSync(files)) renameSync(files, folder);
  else {
    renameSync(dump, pendingDumpPath(folder));
    await makeVolumeFolder(folder);
  }
  removeTreeSync(staged);
  await syncFolder(dirname(folder));
  return { path: folder, previous };
}

/** Gives up a volume's missing files. A dump that waits is still loaded. */
export async function startEmpty(folder: string): Promise<void> {
  if (checkVolumeFiles(folder))
    throw new Error(`no files are missing in ${folder}, so nothing was changed`);
  forgetVolumeFiles(folder);
  await makeVolumeFolder(folder);
}

function stagedPath(folder: string): string {
  return join(dirname(folder), `${SCRATCH_PREFIX}${basename(folder)}`);
}
