/** The objects around one object, in the direction of a request: from an ingress to the nodes. */
import type { ObjectLocation } from "./objects.ts";
import type { Health } from "./table.ts";

export interface Topology {
  readonly boxes: readonly TopologyBox[];
  readonly links: readonly TopologyLink[];
  /** Sentences about objects that are not shown. */
  readonly notes: readonly string[];
}

/** One object, or a group such as the pods of a workload. */
export interface TopologyBox {
  readonly id: string;
  /** Type of its objects, as for kubectl. */
  readonly type: string;
  /** The kind, or the size of the group: `Service`, `3 pods`. */
  readonly title: string;
  /** The first objects of the group. The current one and the unhealthy ones come first. */
  readonly members: readonly TopologyMember[];
  /** A few words that apply to all members, such as `2/3 ready` or a host. */
  readonly detail?: string | undefined;
  /** Number of further objects in the group. */
  readonly more: number;
  /** Whether another object needs this one, but it does not exist. */
  readonly isMissing?: boolean | undefined;
  /** Rest of a sentence that begins with the object, if a problem begins here. */
  readonly problem?: string | undefined;
}

export interface TopologyMember {
  readonly name: string;
  /** Undefined if there is no object to link to, such as for a selector without pods. */
  readonly place?: ObjectLocation | undefined;
  readonly state?: Health | undefined;
  /** A few words, such as `2/3` or a host. */
  readonly detail?: string | undefined;
  /** Whether the topology is about this object. */
  readonly isCurrent?: boolean | undefined;
}

export interface TopologyLink {
  readonly from: string;
  readonly to: string;
  readonly isBroken: boolean;
}
