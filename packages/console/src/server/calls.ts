/** The calls of the page, by their names. */
import { momentOf } from "@sagong/client/objects";
import type { CallInput, CallName, CallOutput } from "../protocol/calls.ts";
import { describeCluster } from "./calls/describe-cluster.ts";
import { explainObject } from "./calls/explain-object.ts";
import { findFirstMoment } from "./calls/find-first-moment.ts";
import { listDeleted } from "./calls/list-deleted.ts";
import { listEvents } from "./calls/list-events.ts";
import { listFields } from "./calls/list-fields.ts";
import { listContainers } from "./calls/list-containers.ts";
import { closePort, forwardPort, listPorts } from "./calls/list-ports.ts";
import { listTypes } from "./calls/list-types.ts";
import { readChanges } from "./calls/read-changes.ts";
import { readNodeUse } from "./calls/read-node-use.ts";
import { readObjectUsage } from "./calls/read-object-usage.ts";
import { readTimeline } from "./calls/read-timeline.ts";
import { searchObjects } from "./calls/search-objects.ts";
import { readTopology } from "./calls/read-topology.ts";
import type { ClusterAccess } from "./cluster-access.ts";
import { listLatestChanges, readMachineUsage, readStatus } from "./status/read-overview.ts";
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
  preview: (intent, cluster) => cluster.previews.open(intent, cluster),
  predict: ({ id }, { previews }) => previews.predict(id),
  confirm: ({ id }, cluster, signal) =>
    cluster.previews.confirm(id, cluster, signal).finally(() => cluster.statuses.forget()),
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
  storeMembers: readMembers,
  storeKeys: listKeys,
  storeValue: readValue,
};

export const CALL_NAMES: readonly string[] = Object.keys(CALLS);

const PREFIX = "/call/";

type AnyCall = (input: object, cluster: ClusterAccess, signal: AbortSignal) => Promise<unknown>;

/** Finds the call for a path such as `/call/cluster`. */
export function findCall(path: string): AnyCall | undefined {
  const name = path.startsWith(PREFIX) ? path.slice(PREFIX.length) : "";
  // The page sends the call's input.
  return Object.hasOwn(CALLS, name) ? (CALLS[name as CallName] as AnyCall) : undefined;
}
