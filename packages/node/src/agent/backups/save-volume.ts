/**
 * Makes one backup of a volume: the dump hook first, then restic.
 *
 * B10 The files of a backup are from one moment, as after a power cut, unless a restore reads the dump
 *     or the user has declined this. A snapshot is a hidden draft until it is known that no file changed
 *     while restic read them. If one did, restic reads the changes again while the writers are paused.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { BACKUP_PAUSE, parseBackupPause, type SavedClaim } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import { startDeadline } from "@sagong/client/objects";
import { runTool } from "@sagong/network/nftables";
import { folderIdentity } from "../pod/volumes/volume-files.ts";
import { type ClaimRepository, DUMP_SUFFIX, type NewSnapshot } from "./claim-repository.ts";
import { pausePods } from "./pause-pods.ts";
import { type HookDependencies, runHook } from "./run-hook.ts";
import { SCRATCH_PREFIX } from "./run-restic.ts";

/** A claim that is backed up, and the pod that asks for it. */
export interface ClaimUser extends SavedClaim {
  /** Undefined while the claim has no pod. */
  readonly pod?: Pod;
}

export interface SavedVolume {
  readonly user: ClaimUser;
  readonly claimUid: string;
  readonly folder: string;
  readonly isScheduled: boolean;
}

export interface SaveDependencies extends HookDependencies {
  /** Returns the pods that mount the claim and have not ended. */
  readonly listWriters: () => readonly Pod[];
}

/** The files kept changing. An early retry would only pause the app again. */
export class BusyVolumeError extends Error {
  override readonly name: string = "BusyVolumeError";

  constructor(problem: string) {
    super(
      `its files change during the backup, and ${problem}. Give the service a dump and a restore hook, or a longer x-backup.pause (in manifests: ${BACKUP_PAUSE}). The value false accepts files from different moments`,
    );
  }
}

type Repository = Pick<ClaimRepository, "save" | "publishDraft" | "removeDrafts">;

const PAUSE_MS = 15_000;
const SCAN_TIMEOUT_MS = 600_000;

/** Returns the id of the new snapshot. */
export async function saveVolume(
  repository: Repository,
  { user: { pod, dump, restore }, claimUid, folder, isScheduled }: SavedVolume,
  dependencies: SaveDependencies,
): Promise<string> {
  const file = folder + DUMP_SUFFIX;
  try {
    if (pod && dump !== undefined)
      await runHook({ pod, kind: "dump", hook: dump, file }, dependencies);
    const hasDump = dump !== undefined && statSync(file).size > 0;
    if (pod && restore !== undefined && !hasDump)
      throw new Error(
        `pod ${pod.metadata.name} has a restore hook but no dump: expected a dump hook that writes to its standard output`,
      );
    const snapshot = { claimUid, folderId: folderIdentity(folder), hasDump, isScheduled };
    const named = pod?.metadata.annotations?.[BACKUP_PAUSE];
    const pauseMs = named === undefined ? undefined : parseBackupPause(named);
    if (pauseMs === false || (hasDump && restore !== undefined))
      return await repository.save(basename(folder), snapshot);
    await repository.removeDrafts();
    const draft = await saveMoment(repository, { folder, snapshot, pauseMs }, dependencies);
    const id = await repository.publishDraft(draft);
    await repository.removeDrafts();
    return id;
  } finally {
    rmSync(file, { force: true });
  }
}

/** Returns the id of a draft whose files are from one moment. */
async function saveMoment(
  repository: Repository,
  {
    folder,
    snapshot,
    pauseMs,
  }: {
    readonly folder: string;
    readonly snapshot: NewSnapshot;
    readonly pauseMs: number | undefined;
  },
  { clock, listWriters, runtime, signal }: SaveDependencies,
): Promise<string> {
  const mark = join(dirname(folder), `${SCRATCH_PREFIX}start-${basename(folder)}`);
  const saveUnchanged = async (pause?: AbortSignal) => {
    writeFileSync(mark, "start");
    try {
      // A write to a mapped page changes the file's time only if the page is clean.
      if (IS_LINUX && !pause) await runTool("sync", ["--file-system", folder], "", SCAN_TIMEOUT_MS);
      const id = await repository.save(basename(folder), { ...snapshot, isDraft: true }, pause);
      return (await hasChanged(folder, mark)) ? undefined : id;
    } finally {
      rmSync(mark, { force: true });
    }
  };
  const quiet = await saveUnchanged();
  if (quiet !== undefined) return quiet;
  const writers = listWriters();
  const ms = pauseMs ?? Math.min(PAUSE_MS, ...writers.flatMap(livenessAllowancesMs));
  const pause = await pausePods(writers, runtime);
  const deadline = startDeadline(clock, { ms, signal });
  const resume = async (): Promise<void> => pause?.[Symbol.asyncDispose]();
  deadline.signal.addEventListener("abort", () => void resume());
  try {
    // After the deadline, the scan finds the writes of the resumed pods.
    const id = await saveUnchanged(deadline.signal);
    if (id !== undefined) return id;
  } catch (error) {
    if (!deadline.signal.aborted) throw error;
  } finally {
    deadline.cancel();
    await resume();
  }
  throw new BusyVolumeError(
    deadline.signal.aborted
      ? `a pause of ${ms / 1_000} s is too short`
      : "this node cannot pause their writer",
  );
}

/** A new or deleted file changes its folder. */
async function hasChanged(folder: string, mark: string): Promise<boolean> {
  try {
    const args = ["-H", folder, "-cnewer", mark, "-print", "-quit"];
    return (await runTool("find", args, "", SCAN_TIMEOUT_MS)) !== "";
  } catch (error) {
    if (/no such file/i.test(errorText(error))) return true;
    throw error;
  }
}

/** The times for which the pod's containers may be silent without a restart. */
function livenessAllowancesMs({ spec }: Pod): readonly number[] {
  return (spec?.containers ?? []).flatMap(({ livenessProbe }) => {
    if (!livenessProbe) return [];
    const { failureThreshold = 3, periodSeconds = 10, timeoutSeconds = 1 } = livenessProbe;
    return Math.max(timeoutSeconds, (failureThreshold - 1) * periodSeconds) * 1_000;
  });
}
