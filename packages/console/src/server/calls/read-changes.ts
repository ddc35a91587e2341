import { historyOf, ObjectError } from "@sagong/client/objects";
import { readLatestChanges } from "@sagong/insight/status";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ChangeMark } from "../../protocol/timeline.ts";
import { tracedMark } from "../../timeline/traced-rows.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { marksOf } from "./read-timeline.ts";

/** Maximum number of changes to read for one object, including status changes. */
const MAX_CHANGES = 500;

/** Lists an object's changes, latest first. On Sagong's API server, this also works for deleted objects. */
export async function readChanges(
  place: ObjectLocation,
  { session, present: cluster }: ClusterAccess,
): Promise<readonly ChangeMark[]> {
  const { resource, key } = await cluster.locate(place);
  if (await cluster.isForeign()) {
    const object = { resource, name: key.name };
    const query = { namespace: key.namespace, object, limit: MAX_CHANGES };
    return (await readLatestChanges(cluster.session, query))?.map(tracedMark) ?? [];
  }
  const { calls } = cluster.session;
  const until = session.calls.pastRevision;
  try {
    const history = await historyOf(calls, resource, key, { limit: MAX_CHANGES, until });
    return marksOf(history, resource, { toMs: session.clock.wallMs() }).toReversed();
  } catch (error) {
    if (error instanceof ObjectError) return [];
    throw error;
  }
}
