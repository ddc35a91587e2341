import { historyOf, ObjectError } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { ChangeMark } from "../../protocol/timeline.js";
import type { ClusterAccess } from "../cluster-access.js";
import { marksOf } from "./read-timeline.js";

/** Maximum number of changes to read for one object, including status changes. */
const MAX_CHANGES = 500;

/**
 * Lists an object's changes, latest first. Also works for deleted objects. Empty unless the API
 * server is Sagong's, because other servers keep no history.
 */
export async function readChanges(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<readonly ChangeMark[]> {
  const { resource, key } = await cluster.locate(place);
  const { calls, clock } = cluster.session;
  try {
    const history = await historyOf(calls, resource, key, { limit: MAX_CHANGES });
    return marksOf(history, resource, { toMs: clock.wallMs() }).toReversed();
  } catch (error) {
    if (error instanceof ObjectError) return [];
    throw error;
  }
}
