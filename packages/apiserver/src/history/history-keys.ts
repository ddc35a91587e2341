/**
 * The store keys of the recorded history. They are below Kubernetes' root key, which only control
 * plane certificates can access. No resource uses the history's folder.
 */

/** Folder below `/registry/`. */
const HISTORY_FOLDER = "history.sagong.dev";

/**
 * Folders that are not recorded. Leases change every few seconds and only show who is alive. The
 * other folders contain no objects.
 */
export const LEFT_OUT: ReadonlySet<string> = new Set([
  HISTORY_FOLDER,
  "leases",
  "masterleases",
  "ranges",
  "store.sagong.dev",
]);

/** Whether changes in the folder are not recorded. */
export function isExcludedFromHistory(folder: string): boolean {
  return LEFT_OUT.has(folder);
}

const ROOT = `/registry/${HISTORY_FOLDER}`;

/** The key that holds the recorded history's first and last revision, with their times. */
export const STATE_KEY: string = `${ROOT}/state`;
/**
 * Key that the recorder writes at the start of each run. Once a watch reports this write, it has
 * reported all earlier changes.
 */
export const TURN_KEY: string = `${ROOT}/turn`;
/** Key below the registry's root that has the author of the latest listed write. */
export const AUTHOR_KEY: string = `/${HISTORY_FOLDER}/author`;
export const CHANGES_PREFIX: string = `${ROOT}/changes/`;
export const NOTES_PREFIX: string = `${ROOT}/notes/`;

/**
 * One part of the recorded history. It holds all changes after the previous part, up to revision
 * `to`.
 */
export interface HistoryPartId {
  readonly to: number;
  /** The time when the store was at revision `to`. */
  readonly ms: number;
  /** Index of the piece. A part may be too large for a single value. */
  readonly piece: number;
}

/** Returns a part's key. Keys sort in the same order as their revisions. */
export function partKey({ to, ms, piece }: HistoryPartId): string {
  return `${CHANGES_PREFIX}${zeroPad(to)}/${zeroPad(ms)}/${zeroPad(piece, PIECE_DIGITS)}`;
}

/** First possible key of the parts that end after `revision`. */
export function firstPartKeyAfter(revision: number): string {
  return `${CHANGES_PREFIX}${zeroPad(revision + 1)}`;
}

export function parsePartKey(key: string): HistoryPartId {
  const [to, ms, piece] = key.slice(CHANGES_PREFIX.length).split("/").map(Number);
  return { to: to ?? 0, ms: ms ?? 0, piece: piece ?? 0 };
}

/**
 * Returns the key for a server's author notes. `to` is the revision of the last write in those
 * notes.
 */
export function authorNotesKey(to: number, server: string): string {
  return `${NOTES_PREFIX}${zeroPad(to)}/${server}`;
}

const DIGITS = 16;
const PIECE_DIGITS = 4;
/** Larger than the number of pieces of any part. */
export const MAX_PIECES = 9_999;

function zeroPad(value: number, digits = DIGITS): string {
  return String(value).padStart(digits, "0");
}
