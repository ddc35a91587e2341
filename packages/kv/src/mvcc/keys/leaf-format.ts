/**
 * The format of a leaf, a page of sorted entries. An entry stores only the part of its key that
 * differs from the previous key. Every 16th entry is an anchor with the whole key, for binary search.
 *
 *     leaf    entries | offset of each anchor (4) | number of anchors (4)
 *     entry   shared length | rest's length | length of fields (1) | rest of the key | fields
 *     fields  flags (1) | main | [sub] | [created | version] | [lease (8)]
 *
 * Numbers without a size are varints. The others are little-endian.
 */
export const ENTRIES_PER_ANCHOR = 16;
/** Maximum size of an entry without its key. */
export const ENTRY_OVERHEAD_BYTES = 64;

export const EXISTED_BEFORE = 1;
export const IS_DELETION = 2;
/** The entry has version 1, and was created in its own revision. */
export const IS_CREATION = 4;
export const HAS_SUB = 8;
export const HAS_LEASE = 16;
