/** Reads earlier changes from Sagong's API server. */
import type { ObjectKey, Resource, Stored } from "@sagong/api";
import {
  authorText,
  describeChanges,
  historyOf,
  type ObjectSession,
  readRecentChanges,
} from "@sagong/client/objects";
import type { PastChange, PastEdit } from "../why/questions.ts";

/**
 * Number of changes to read. Status changes count too, and each template change causes several of
 * them.
 */
const MAX_CHANGES = 200;

/** The changes of one object, oldest first. */
export async function readChanges(
  calls: ObjectSession["calls"],
  resource: Resource,
  key: ObjectKey,
): Promise<readonly PastChange[]> {
  const history = await historyOf(calls, resource, key, { limit: MAX_CHANGES });
  return describeChanges(history).map((change, at) => {
    const { revision, time = "", what, fields } = change;
    const before = at === 0 ? history.first : history.changes[at - 1]?.object;
    return { revision, ms: Date.parse(time), author: authorText(change), what, fields, before };
  });
}

/** The changes and deletions of the last day. */
export async function readEdits(
  calls: ObjectSession["calls"],
  resource: Resource,
): Promise<readonly PastEdit[]> {
  const { changes } = await readRecentChanges(calls, {
    resource,
    since: "24h",
    limit: MAX_CHANGES,
  });
  return changes.flatMap((change) => {
    const { revision, time = "" } = change;
    // The server has stored both versions.
    const [before, after] = [change.before, change.object] as readonly (Stored | undefined)[];
    return before
      ? { revision, ms: Date.parse(time), author: authorText(change), before, after }
      : [];
  });
}
