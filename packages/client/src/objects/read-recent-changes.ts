/** Reads what people and programs have changed lately. Requires Sagong's API server. */
import { qualifiedResource, type Resource } from "@sagong/api";
import { queryText } from "../rest/rest-path.ts";
import type { ApiCalls } from "./api-calls.ts";
import type { RecentChange, RecentChanges } from "./object-history-types.ts";
import { describeChanges } from "./object-history.ts";
import { explainIfUnsupported } from "./past-session.ts";

export interface RecentChangesQuery {
  /** Includes the Namespace object. Default: the whole cluster. */
  readonly namespace?: string | undefined;
  /** Default: all types. */
  readonly resource?: Resource | undefined;
  /** A wall-clock time. Default: the beginning of the history. */
  readonly sinceMs?: number | undefined;
  /** Instead of `sinceMs`: an age such as `10m`, a time, or the revision before the first change. */
  readonly since?: string | undefined;
  readonly user?: string | undefined;
  /** Whether to include what releases write for their own use. A query for one type always does. */
  readonly bookkeeping?: boolean | undefined;
  readonly limit: number;
}

interface ChangesPage {
  readonly changes: readonly Omit<RecentChange, "what" | "fields" | "status">[];
  readonly next?: number;
  readonly gap?: string;
}

/** Limits time and memory. A page has about 1,000 changes or 16 MiB at most. */
const MAX_PAGES = 12;

/**
 * Reads the changes that the user may see. Statuses, leases, events and the writes of the cluster's
 * own controllers are left out.
 */
export async function readRecentChanges(
  calls: ApiCalls,
  { namespace, resource: type, sinceMs, since: when, user, bookkeeping, limit }: RecentChangesQuery,
): Promise<RecentChanges> {
  const since = when ?? (sinceMs === undefined ? undefined : new Date(sinceMs).toISOString());
  const resource = type && qualifiedResource(type);
  const changes: RecentChange[] = [];
  let before: number | undefined;
  for (let pages = 1; ; pages++) {
    const query = {
      namespace,
      resource,
      since,
      user,
      bookkeeping,
      before,
      limit: limit - changes.length,
    };
    const answer = calls.json({ method: "GET", path: `/sagong/changes${queryText(query)}` });
    const page = (await explainIfUnsupported(answer)) as ChangesPage; // The server's response format.
    changes.push(...page.changes.flatMap(describeChange));
    before = page.next;
    if (before !== undefined && changes.length < limit && pages < MAX_PAGES) continue;
    const hasMore = before !== undefined || changes.length > limit;
    return { changes: changes.slice(0, limit), hasMore, gap: page.gap };
  }
}

function describeChange(change: ChangesPage["changes"][number]): readonly RecentChange[] {
  const { before: first } = change;
  return describeChanges({ ...(first && { first }), changes: [change] })
    .filter(({ what, fields }) => what !== "changed" || fields.length > 0)
    .map((told) => ({ ...change, ...told }));
}
