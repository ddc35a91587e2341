/**
 * Requests of the page to the console's server: `POST /call/NAME`, with JSON in both directions.
 * With `?at=REVISION`, the answer is about an earlier state of the cluster.
 */
import type { UsageReport } from "@sagong/client/agent";
import type { ClusterUsage } from "@sagong/client/objects";
import type { Outcome } from "@sagong/insight/fork";
import type { ClusterStatus, LatestChange } from "@sagong/insight/status";
import type { Intent, Preview } from "./actions.ts";
import type { NodeUsage } from "./nodes.ts";
import type { Explanation, ObjectEvent, ObjectLocation } from "./objects.ts";
import type { OfferedPort, PortSelection } from "./ports.ts";
import type { FieldList, FieldQuery } from "./schema.ts";
import type { SearchQuery, SearchResult } from "./search.ts";
import type { KeyPage, KeyQuery, StoredValue, StoreMember } from "./store.ts";
import type { ChangeMark, DeletedObject, PastMoment, Timeline, TimelineQuery } from "./timeline.ts";
import type { Topology } from "./topology.ts";

export interface ConsoleCalls {
  /** Shows that the console runs, and that it accepts the token. */
  readonly ping: { readonly input: object; readonly output: object };
  /** Describes the cluster and the signed-in user. */
  readonly cluster: { readonly input: object; readonly output: ClusterSummary };
  /** Lists the types of objects, custom ones too. */
  readonly types: { readonly input: object; readonly output: readonly ObjectType[] };
  /** Finds objects of all types by their names. */
  readonly search: { readonly input: SearchQuery; readonly output: SearchResult };
  /** Finds the incidents and the apps. */
  readonly status: { readonly input: OverviewQuery; readonly output: ClusterStatus };
  readonly machineUsage: { readonly input: object; readonly output: ClusterUsage };
  /** Undefined if the history cannot be read. */
  readonly latestChanges: {
    readonly input: OverviewQuery;
    readonly output: { readonly changes?: readonly LatestChange[] | undefined };
  };
  /** Says why an object is in its state, and what helps. */
  readonly why: { readonly input: ObjectLocation; readonly output: Explanation };
  /** Latest first. */
  readonly events: { readonly input: ObjectLocation; readonly output: readonly ObjectEvent[] };
  /** Finds the objects that lead to an object, and those that it needs. */
  readonly topology: { readonly input: ObjectLocation; readonly output: Topology };
  /** Says what an action would write. Changes nothing. */
  readonly preview: { readonly input: Intent; readonly output: Preview };
  /** Simulates a preview's effect on pods and nodes. */
  readonly predict: { readonly input: Pick<Preview, "id">; readonly output: Outcome };
  /** Makes the writes of a preview, unless it is outdated. */
  readonly confirm: { readonly input: Pick<Preview, "id">; readonly output: Preview };
  /** Lists the fields that are allowed at a path in an object. Empty without OpenAPI documents. */
  readonly fields: { readonly input: FieldQuery; readonly output: FieldList };
  /** Reports how much of a node's resources its pods request and use. */
  readonly nodeUse: { readonly input: ObjectLocation; readonly output: NodeUsage };
  /** Reads the last hour's CPU and memory of a node, a pod or a workload. */
  readonly usage: { readonly input: ObjectLocation; readonly output: UsageReport };
  /** Lists the running containers of a pod. For other objects, uses the object's healthiest pod. */
  readonly containers: { readonly input: ObjectLocation; readonly output: readonly string[] };
  /** Lists the ports of a service, or of the pods of an object. */
  readonly ports: { readonly input: ObjectLocation; readonly output: readonly OfferedPort[] };
  /** Forwards a local port to a pod. Resolves with the local URL. */
  readonly forwardPort: {
    readonly input: PortSelection;
    readonly output: { readonly address: string };
  };
  readonly closePort: { readonly input: PortSelection; readonly output: object };
  readonly timeline: { readonly input: TimelineQuery; readonly output: Timeline };
  /** Finds the state of the cluster at a time. */
  readonly moment: { readonly input: { readonly atMs: number }; readonly output: PastMoment };
  /** Finds the earliest state that can be shown. */
  readonly firstMoment: { readonly input: object; readonly output: PastMoment };
  /** Lists the changes of an object, latest first. Changes of its status are omitted. */
  readonly changes: { readonly input: ObjectLocation; readonly output: readonly ChangeMark[] };
  /** Lists objects that somebody has deleted, latest first. */
  readonly deleted: { readonly input: object; readonly output: readonly DeletedObject[] };
  /** Asks each member of the store for its state. */
  readonly storeMembers: { readonly input: object; readonly output: readonly StoreMember[] };
  readonly storeKeys: { readonly input: KeyQuery; readonly output: KeyPage };
  /** Undefined if the key does not exist. */
  readonly storeValue: {
    readonly input: { readonly key: string; readonly revealsSecrets?: boolean };
    readonly output: { readonly value?: StoredValue | undefined };
  };
}

export type CallName = keyof ConsoleCalls;
export type CallInput<N extends CallName> = ConsoleCalls[N]["input"];
export type CallOutput<N extends CallName> = ConsoleCalls[N]["output"];

export interface OverviewQuery {
  /** Default: the whole cluster. */
  readonly namespace?: string | undefined;
}

export interface ClusterSummary {
  /** URL of the API server. Empty if the console has only a store. */
  readonly server: string;
  /** Version of the API server, such as `v1.36.0`. */
  readonly version: string;
  /** The user that the console acts as. Undefined if the server does not report it. */
  readonly user?: string | undefined;
  /** Namespace of the kubeconfig's context. */
  readonly namespace: string;
  /** Whether the API server is not Sagong's. It then has no history and no undo. */
  readonly isForeign?: boolean;
}

export interface ObjectType {
  /** Name as for kubectl: `pods`, `deployments.apps`. */
  readonly type: string;
  readonly kind: string;
  /** Empty for the core group. */
  readonly group: string;
  readonly isNamespaced: boolean;
}

/** Body of an answer with an error status. */
export interface CallError {
  readonly message: string;
}

/**
 * Browsers log every response with an error status. A refused call is no fault of the page, so the
 * page sends this header. It then gets the status 200, and the real status in the same header.
 */
export const STATUS_HEADER = "sagong-status";
