/** Suggests which changes the user wants to take back. Pure. */
import type { TimelineRow } from "../protocol/timeline.ts";

export interface IncidentStart {
  readonly sinceMs: number;
  /** Empty: all users. Undefined: the user must choose. */
  readonly by?: string | undefined;
}

/** Changes that are further apart do not belong together. */
const MAX_PAUSE_MS = 5 * 60_000;

/**
 * The latest run of changes by `users`. If several of them took part, nothing tells whose changes
 * are the bad ones. Undefined if they have changed nothing.
 */
export function latestIncident(
  rows: readonly TimelineRow[],
  users: readonly string[],
): IncidentStart | undefined {
  const changes = rows
    .flatMap(({ marks }) => marks.filter((mark) => mark.kind === "change"))
    .filter(({ user = "" }) => users.includes(user))
    .toSorted((a, b) => b.revision - a.revision);
  const end = changes.findIndex(
    ({ atMs }, index) => atMs - (changes[index + 1]?.atMs ?? -Infinity) > MAX_PAUSE_MS,
  );
  const first = changes[end];
  const isAlone = changes.slice(0, end).every(({ user }) => user === first?.user);
  return first && { sinceMs: first.atMs, by: isAlone ? first.user : undefined };
}
