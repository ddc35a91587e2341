/**
 * Selects one history from the files of a backup, by their names alone.
 *
 * Runs form a tree: each continues its parent after some revision. Two runs may write at once, and
 * their stores may even have diverged. A history follows one branch back to its root, so it never
 * joins the changes of two branches.
 */
import { type BackupFile, NONE } from "./backup-files.ts";

export interface HistoryFile extends BackupFile {
  /** The last revision that belongs to the history. Another run continues from there. */
  readonly upTo: number;
}

export interface History {
  readonly snapshots: readonly BackupFile[];
  readonly changes: readonly HistoryFile[];
  /** Changes that were written and are gone. */
  readonly missing: readonly { readonly after: number; readonly revision: number }[];
}

/** At most this many runs that write at once keep their own base when files expire. */
const LIVE_RUNS_MAX = 8;

/** The history that ends with the last file of run `lastRun`. Default: with the highest revision. */
export function historyOf(files: readonly BackupFile[], lastRun?: string): History {
  const pieces = newestFirst(files, "changes");
  const byRun = Map.groupBy(pieces, ({ run }) => run.id);
  const changes: HistoryFile[] = [];
  /** Run → the revision at which the history leaves it. */
  const limits = new Map<string, number>();
  let tip = lastRun === undefined ? pieces[0] : byRun.get(lastRun)?.[0];
  while (tip) {
    let position = tip.revision;
    let limit = Infinity;
    const seen = new Set<string>();
    for (let id: string | undefined = tip.run.id; id !== undefined && !seen.has(id);) {
      seen.add(id);
      limits.getOrInsert(id, limit);
      const own: readonly BackupFile[] = byRun.get(id) ?? [];
      id = own[0]?.run.parent;
      for (const piece of own) {
        if (piece.revision < position) id = undefined;
        if (piece.revision < position) break;
        if (piece.after >= position && piece.revision > position) continue;
        changes.push({ ...piece, upTo: position });
        position = piece.after;
      }
      limit = position;
    }
    tip = pieces.find(({ revision }) => revision < position);
  }
  const snapshots = newestFirst(files, "db")
    .filter(({ run, revision }) => !byRun.has(run.id) || revision <= (limits.get(run.id) ?? -1))
    .toReversed();
  changes.reverse();
  return { snapshots, changes, missing: missingIn(snapshots, changes) };
}

/**
 * The files that are not needed to restore any time from `sinceMs` on. Snapshots come first, so an
 * interrupted removal leaves a shorter backup without gaps.
 */
export function expiredFiles(files: readonly BackupFile[], sinceMs: number): readonly BackupFile[] {
  const pieces = newestFirst(files, "changes");
  const live = pieces.filter(
    ({ timeMs, revision }) => timeMs > sinceMs || revision === pieces[0]?.revision,
  );
  const runs = [...new Set(live.map(({ run }) => run.id))].slice(0, LIVE_RUNS_MAX);
  const bases = runs.map((id) => {
    const { snapshots } = historyOf(files, id);
    return snapshots.findLast(({ timeMs }) => timeMs <= sinceMs)?.revision ?? 0;
  });
  const keptRevision = runs.length === 0 ? 0 : Math.min(...bases);
  return (["db", "json", "changes"] as const)
    .flatMap((kind) => newestFirst(files, kind).toReversed())
    .filter(({ revision }) => revision < keptRevision);
}

/** A merged file comes before the small files that it replaces. */
function newestFirst(files: readonly BackupFile[], kind: BackupFile["kind"]): BackupFile[] {
  return files
    .filter((file) => file.kind === kind)
    .toSorted((a, b) => b.revision - a.revision || b.timeMs - a.timeMs || a.after - b.after);
}

function missingIn(
  snapshots: readonly BackupFile[],
  changes: readonly HistoryFile[],
): History["missing"] {
  const first = snapshots[0]?.revision ?? Infinity;
  return changes.flatMap(({ run, after: revision }, i) => {
    const before = changes[i - 1];
    // A run without a parent follows a compaction, and only its own snapshot counts.
    const after =
      run.parent === NONE && before?.run.id !== run.id
        ? snapshots.find((snapshot) => snapshot.run.id === run.id)?.revision
        : (before?.upTo ?? first);
    return after !== undefined && after < revision && first < revision ? [{ after, revision }] : [];
  });
}
