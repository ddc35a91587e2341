/**
 * Makes one backup of a volume: the dump hook first, then restic.
 *
 * B10 The files of a backup are from one moment, as after a power cut, unless a restore reads the dump
 *     or the user has declined this. A snapshot is a hidden draft until it is known that no file changed
 *     while restic read them. If one did, restic reads the changes again while the writers are paused.
 * B11 Volumes that are saved together have the same moment.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import { startDeadline } from "@sagong/client/objects";
import { runTool } from "@sagong/network/nftables";
import { folderIdentity } from "@sagong/node/for-add-ons";
import { BACKUP_PAUSE, parseBackupPause, type SavedClaim } from "../annotations/index.ts";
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
  readonly joinMoment: JoinMoment;
}

/** Resolves with the id of the volume's draft. */
export type JoinMoment = (part: MomentPart) => Promise<string>;

interface MomentPart extends Pick<SaveDependencies, "listWriters"> {
  readonly repository: Repository;
  readonly folder: string;
  readonly snapshot: NewSnapshot;
  readonly pauseMs: number | undefined;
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
  { user: { pod, dump, restore }, claimUid, folder, isScheduled, joinMoment }: SavedVolume,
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
    const { listWriters } = dependencies;
    const draft = await joinMoment({ repository, folder, snapshot, pauseMs, listWriters });
    const id = await repository.publishDraft(draft);
    await repository.removeDrafts();
    return id;
  } finally {
    rmSync(file, { force: true });
  }
}

/**
 * Runs the tasks side by side. The volumes that they save get one moment. It begins when each task
 * has brought its volume or has ended, so it follows all dumps.
 */
export function withOneMoment<T>(
  tasks: readonly ((join: JoinMoment) => Promise<T>)[],
  dependencies: HookDependencies,
): Promise<readonly PromiseSettledResult<T>[]> {
  const parts: MomentPart[] = [];
  const arrivals = tasks.map(() => Promise.withResolvers<void>());
  const drafts = Promise.all(arrivals.map(({ promise }) => promise)).then(() =>
    saveMoment(parts, dependencies),
  );
  return Promise.allSettled(
    tasks.map((task, at) => {
      const arrive = arrivals[at]?.resolve;
      return task(async (part) => {
        parts.push(part);
        arrive?.();
        const draft = (await drafts).get(part);
        if (typeof draft !== "string") throw draft;
        return draft;
      }).finally(arrive);
    }),
  );
}

/** Returns the draft of each volume, or its error. A failed volume does not keep the others from their backups. */
async function saveMoment(
  parts: readonly MomentPart[],
  { clock, runtime, signal }: HookDependencies,
): Promise<ReadonlyMap<MomentPart, string | Error | undefined>> {
  const drafts = new Map<MomentPart, string | Error | undefined>();
  const [first] = parts;
  if (!first) return drafts;
  const saveAll = (save: (part: MomentPart) => Promise<string | Error | undefined>) =>
    Promise.all(parts.map(async (part) => drafts.set(part, await save(part).catch(toError))));
  using start = writeMark(first.folder, "start");
  await saveAll((part) => saveUnchanged(part, start.path));
  if (!drafts.values().toArray().includes(undefined)) return drafts;
  const writers = [...new Set(parts.flatMap(({ listWriters }) => listWriters()))];
  const named = parts.flatMap(({ pauseMs }) => pauseMs ?? []);
  const ms = Math.min(
    ...(named.length > 0 ? named : [PAUSE_MS, ...writers.flatMap(livenessAllowancesMs)]),
  );
  await using pause = await pausePods(writers, runtime);
  using paused = writeMark(first.folder, "pause");
  const deadline = startDeadline(clock, { ms, signal });
  deadline.signal.addEventListener("abort", () => void pause?.[Symbol.asyncDispose]());
  await saveAll(async (part) => {
    const draft = drafts.get(part);
    if (draft instanceof Error || (draft && !(await hasChanged(part.folder, start.path))))
      return draft;
    try {
      // After the deadline, the scan finds the writes of the resumed pods.
      const id = await saveUnchanged(part, paused.path, deadline.signal);
      if (id !== undefined) return id;
    } catch (error) {
      if (!deadline.signal.aborted) throw error;
    }
    return new BusyVolumeError(
      deadline.signal.aborted
        ? `a pause of ${ms / 1_000} s is too short`
        : "this node cannot pause their writer",
    );
  });
  deadline.cancel();
  return drafts;
}

/** Returns a draft with the files as they were at the time of the mark. Undefined if they have changed. */
async function saveUnchanged(
  { repository, folder, snapshot }: MomentPart,
  mark: string,
  pause?: AbortSignal,
): Promise<string | undefined> {
  // A write to a mapped page changes the file's time only if the page is clean.
  if (IS_LINUX && !pause) await runTool("sync", ["--file-system", folder], "", SCAN_TIMEOUT_MS);
  const id = await repository.save(basename(folder), { ...snapshot, isDraft: true }, pause);
  return (await hasChanged(folder, mark)) ? undefined : id;
}

function writeMark(folder: string, name: string): Disposable & { readonly path: string } {
  const path = join(dirname(folder), `${SCRATCH_PREFIX}${name}-${basename(folder)}`);
  writeFileSync(path, name);
  return { path, [Symbol.dispose]: () => rmSync(path, { force: true }) };
}

function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(errorText(error));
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
