/**
 * Computes which moments and revisions a backup can restore. A moment can be restored only if the
 * backup was in contact with the store at that time. While the backup did not run or could not
 * reach the store, the exact time of a change is unknown. States from those periods can only be
 * selected by revision.
 */
import type { BackupRecord } from "../../gen/store.ts";
import type { BackupFile } from "./backup-files.ts";

type BackupSnapshot = Pick<BackupFile, "revision" | "timeMs">;

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly fromRevision: number;
  readonly toRevision: number;
}

export interface RestorableRange {
  /**
   * Periods, in order, in which every moment can be restored. Nothing is known about the time
   * between two periods.
   */
  readonly periods: readonly Period[];
  /** Ranges, in order, in which every revision can be restored. There are several if changes are missing. */
  readonly revisions: readonly { readonly from: number; readonly to: number }[];
  /** The revision at the requested moment. Undefined if the moment is outside all periods. */
  readonly revisionAt: number | undefined;
}

/**
 * The backup polls the store twice within this time. After a longer silence, a change may have been
 * reported late.
 */
const SILENCE_MAX_MS = 20_000;

/** `files` yields the records of each file of changes. Read errors propagate to the caller. */
export async function findRestorable(
  snapshots: readonly BackupSnapshot[],
  files: AsyncIterable<Iterable<BackupRecord>> | Iterable<Iterable<BackupRecord>>,
  atMs?: number,
): Promise<RestorableRange> {
  const timeline = new Timeline(atMs);
  const revisions: { readonly from: number; to: number }[] = [];
  let waiting: readonly BackupSnapshot[] = snapshots;
  /** A sequence of changes without a gap: after revision `start`, up to `last`. */
  let chain = { start: 0, last: -1 };
  /**
   * The restorable range of the current sequence. It starts at a snapshot, because earlier states
   * cannot be restored.
   */
  let present: { readonly from: number; to: number } | undefined;
  const takeSnapshots = (isDue: (snapshot: BackupSnapshot) => boolean): void => {
    for (let [next] = waiting; next && isDue(next); [next] = waiting) {
      waiting = waiting.slice(1);
      const { revision, timeMs } = next;
      const isInChain = revision >= chain.start && revision <= chain.last;
      if (!isInChain || !present) {
        timeline.begin();
        const range = { from: revision, to: isInChain ? chain.last : revision };
        revisions.push(range);
        present = isInChain ? range : undefined;
      }
      timeline.add(timeMs, revision);
      if (!isInChain) timeline.begin();
    }
  };
  for await (const records of files) {
    for (const { clusterId, revision, timeMs } of records) {
      if (clusterId !== 0n) {
        if (revision === chain.last) continue;
        takeSnapshots((snapshot) => snapshot.revision < revision);
        chain = { start: revision, last: revision };
        present = undefined;
        timeline.begin();
        continue;
      }
      chain.last = revision;
      if (timeMs === 0) {
        takeSnapshots((snapshot) => snapshot.revision < revision);
        if (present) present.to = revision;
        timeline.begin();
        continue;
      }
      takeSnapshots((snapshot) => snapshot.revision <= revision && snapshot.timeMs <= timeMs);
      if (!present) continue;
      present.to = revision;
      timeline.add(timeMs, revision);
    }
  }
  takeSnapshots(() => true);
  return { ...timeline.result(), revisions };
}

class Timeline {
  readonly #atMs: number | undefined;
  readonly #periods: Period[] = [];
  #present: Period | undefined;
  #revisionAt: number | undefined;

  constructor(atMs: number | undefined) {
    this.#atMs = atMs;
  }

  begin(): void {
    if (this.#present) this.#periods.push(this.#present);
    this.#present = undefined;
  }

  add(timeMs: number, revision: number): void {
    const { toMs: lastMs = timeMs, toRevision: lastRevision = revision } = this.#present ?? {};
    if (revision > lastRevision && timeMs - lastMs > SILENCE_MAX_MS) this.begin();
    const before = this.#present;
    const atMs = this.#atMs;
    if (atMs !== undefined && before && before.toMs <= atMs && atMs < timeMs) {
      this.#revisionAt = before.toRevision;
    }
    // The system clock may have been set back.
    const toMs = Math.max(timeMs, before?.toMs ?? 0);
    const toRevision = Math.max(revision, before?.toRevision ?? 0);
    if (timeMs === atMs) this.#revisionAt = toRevision;
    const { fromMs, fromRevision } = before ?? { fromMs: timeMs, fromRevision: revision };
    this.#present = { fromMs, fromRevision, toMs, toRevision };
  }

  result(): Pick<RestorableRange, "periods" | "revisionAt"> {
    this.begin();
    return { periods: this.#periods, revisionAt: this.#revisionAt };
  }
}
