/**
 * Causes of the NOSPACE alarm that cannot be seen from the size and quota in a member's status. The
 * member adds the matching text to its status errors. Deleting keys and compacting fixes all of
 * these causes.
 */
export const SHORTAGE_TEXTS = {
  disk: "sagong: the store's data fills its disk",
  heap: "sagong: the store's keys and leases fill its heap",
} as const;

export type Shortage = keyof typeof SHORTAGE_TEXTS;

/** The status error of a member whose clients should move. etcd's status has no field for this. */
export const FULL_ALONE_TEXT = "sagong: the disk is full, but other members accept writes";
