/**
 * Free space on a store member's disk. A member stops after a failed write, so clients' writes are
 * refused while a reserve is still free. The log, cleanup and deletes can use this reserve.
 */
export interface DiskReserve {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/**
 * The reserve: an eighth of a small disk, at most 64 MiB. This is enough for a segment of raft's
 * log, or for LevelDB's largest merges.
 */
const RESERVE_SHARE = 1 / 8;
const RESERVE_BYTES_MAX = 64 * 1024 * 1024;
/** Writes are accepted again only well above the reserve, so that the alarm does not flap. */
const CLEAR_TIMES = 1.5;

export function reserveBytesOf({ totalBytes }: Pick<DiskReserve, "totalBytes">): number {
  return Math.min(RESERVE_BYTES_MAX, totalBytes * RESERVE_SHARE);
}

/** The free bytes that are needed before writes are accepted again. */
export function bytesNeededToResume(room: Pick<DiskReserve, "totalBytes">): number {
  return Math.ceil(reserveBytesOf(room) * CLEAR_TIMES);
}
