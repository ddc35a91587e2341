/** The calls of the page, by their names. */
import { momentOf, ObjectError } from "@sagong/client/objects";
import type { CallInput, CallName, CallOutput } from "../protocol/calls.ts";
import { actOnObject } from "./calls/act-on-object.ts";
import { createObjects } from "./calls/create-objects.ts";
import { describeCluster } from "./calls/describe-cluster.ts";
import { planEdit, saveEdit } from "./calls/edit-object.ts";
import { explainObject } from "./calls/explain-object.ts";
import { findFirstMoment } from "./calls/find-first-moment.ts";
import { listDeleted } from "./calls/list-deleted.ts";
import { listEvents } from "./calls/list-events.ts";
import { listFields } from "./calls/list-fields.ts";
import { listContainers } from "./calls/list-containers.ts";
import { closePort, forwardPort, listPorts } from "./calls/list-ports.ts";
import { listTypes } from "./calls/list-types.ts";
import { planAction } from "./calls/plan-action.ts";
import { readChanges } from "./calls/read-changes.ts";
import { readNodeUse } from "./calls/read-node-use.ts";
import { readObjectUsage } from "./calls/read-object-usage.ts";
import { readTimeline } from "./calls/read-timeline.ts";
import { searchObjects } from "./calls/search-objects.ts";
import { readTopology } from "./calls/read-topology.ts";
import { undoChange } from "./calls/undo-change.ts";
import { planIncidentUndo, undoIncident } from "./calls/undo-incident.ts";
import type { ClusterAccess } from "./cluster-access.ts";
import { listLatestChanges, readMachineUsage, readStatus } from "./status/read-overview.ts";
import { changeKey } from "./store/change-key.ts";
import { listKeys } from "./store/list-keys.ts";
import { readMembers } from "./store/read-members.ts";
import { readValue } from "./store/read-value.ts";

type Call<N extends CallName> = (
  input: CallInput<N>,
  cluster: ClusterAccess,
  /** Aborted when the page no longer waits for the answer. */
  signal: AbortSignal,
) => Promise<CallOutput<N>>;

const CALLS: { readonly [N in CallName]: Call<N> } = {
  ping: async () => ({}),
  cluster: (input, { present }) => describeCluster(input, present),
  types: (input, { present }) => listTypes(input, present),
  search: searchObjects,
  status: readStatus,
  machineUsage: readMachineUsage,
  latestChanges: listLatestChanges,
  why: explainObject,
  events: listEvents,
  topology: readTopology,
  plan: planEdit,
  act: actOnObject,
  planAction,
  save: saveEdit,
  create: createObjects,
  fields: listFields,
  nodeUse: readNodeUse,
  usage: readObjectUsage,
  containers: listContainers,
  ports: listPorts,
  forwardPort,
  closePort,
  timeline: (input, { present }) => readTimeline(input, present),
  moment: ({ atMs }, { session }) => momentOf(session.calls, new Date(atMs).toISOString()),
  firstMoment: (input, { present }) => findFirstMoment(input, present),
  changes: readChanges,
  deleted: listDeleted,
  undo: undoChange,
  planUndoSince: planIncidentUndo,
  undoSince: undoIncident,
  storeMembers: readMembers,
  storeKeys: listKeys,
  storeValue: readValue,
  changeKey,
};

export const CALL_NAMES: readonly string[] = Object.keys(CALLS);

/** These calls are refused in the past. After them, the status of the cluster is read again. */
const CHANGING: ReadonlySet<string> = new Set<CallName>([
  "act",
  "create",
  "save",
  "undo",
  "undoSince",
]);

const PREFIX = "/call/";

type AnyCall = (input: object, cluster: ClusterAccess, signal: AbortSignal) => Promise<unknown>;

/** Finds the call for a path such as `/call/cluster`. */
export function findCall(path: string): AnyCall | undefined {
  const name = path.startsWith(PREFIX) ? path.slice(PREFIX.length) : "";
  if (!Object.hasOwn(CALLS, name)) return undefined;
  const call = CALLS[name as CallName] as AnyCall; // The page sends its input.
  if (!CHANGING.has(name)) return call;
  return async (input, cluster, signal) => {
    if (cluster.isPast) throw new ObjectError("the past cannot be changed: go back to now first");
    return call(input, cluster, signal).finally(() => cluster.statuses.forget());
  };
}
