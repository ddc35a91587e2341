/** Guesses which changes the user wants to take back. Pure. */
import type { IncidentRequest, TimelineRow } from "../protocol/timeline.ts";

/** Changes that are further apart do not belong together. */
const MAX_PAUSE_MS = 5 * 60_000;

/** The latest run of changes by one of `users`. Undefined if they have changed nothing. */
export function latestIncident(
  rows: readonly TimelineRow[],
  users: readonly string[],
): Pick<IncidentRequest, "sinceMs" | "by"> | undefined {
  const [latest, ...earlier] = rows
    .flatMap(({ marks }) => marks.filter((mark) => mark.kind === "change"))
    .filter(({ user = "" }) => users.includes(user))
    .toSorted((a, b) => b.revision - a.revision);
  if (!latest) return undefined;
  let sinceMs = latest.atMs;
  for (const { user, atMs } of earlier) {
    if (user !== latest.user || sinceMs - atMs > MAX_PAUSE_MS) break;
    sinceMs = atMs;
  }
  return { sinceMs, by: latest.user };
}
