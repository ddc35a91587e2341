/**
 * Causes of the alarm NOSPACE that the size and the quota in a member's status do not show. The
 * member adds the text to the errors of its status. Deleting keys and compacting cures each of them.
 */
export const SHORTAGE_TEXTS = {
  disk: "sagong: the store's data fills its disk",
  heap: "sagong: the store's keys and leases fill its heap",
} as const;

export type Shortage = keyof typeof SHORTAGE_TEXTS;
