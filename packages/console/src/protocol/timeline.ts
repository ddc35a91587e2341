/** The events of a period: the health of workloads, and the changes with their authors. */
import type { ObjectLocation } from "./objects.ts";
import type { Health } from "./table.ts";

export interface TimelineQuery {
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  readonly hours: number;
}

export interface Timeline {
  readonly fromMs: number;
  readonly toMs: number;
  /** Workloads come first, and unhealthy ones come before healthy ones. */
  readonly rows: readonly TimelineRow[];
  /** Least number of changed objects that are not in `rows`. */
  readonly omitted: number;
  /** Users who have changed something in the period. */
  readonly users: readonly string[];
  /** Failed reads, such as `the replicasets of shop: forbidden`. */
  readonly unchecked?: readonly string[];
}

export interface TimelineRow extends ObjectLocation {
  readonly kind: string;
  /** Empty for objects without health, such as config maps. */
  readonly periods: readonly HealthPeriod[];
  /** Oldest first. */
  readonly marks: readonly TimelineMark[];
}

export interface HealthPeriod {
  readonly fromMs: number;
  readonly toMs: number;
  readonly health: Health;
  /** For example `2 of 3 pods ready`. */
  readonly text: string;
}

export type TimelineMark = ChangeMark | WarningMark | RestartMark;

interface Mark {
  /** Unique within its row. Stays the same when the timeline is read again. */
  readonly id: string;
  readonly atMs: number;
}

export interface ChangeMark extends Mark {
  readonly kind: "change";
  /** Store revision after the change. */
  readonly revision: number;
  /** User and program. */
  readonly author: string;
  readonly user?: string | undefined;
  readonly what: "created" | "changed" | "deleted";
  /** Changed fields, for example `spec.replicas: 1 → 2`. */
  readonly fields: readonly string[];
  /** Undefined if the change began no rollout. */
  readonly rollout?: Rollout | undefined;
}

export interface Rollout {
  /** End of the rollout, or of the timeline if it has not ended. */
  readonly toMs: number;
  readonly isDone: boolean;
  /** Progress, for example `1 out of 2 new replicas have been updated`. */
  readonly text: string;
}

/** A Kubernetes event of type `Warning`. */
export interface WarningMark extends Mark {
  readonly kind: "warning";
  readonly about: MarkedObject;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}

export interface RestartMark extends Mark {
  readonly kind: "restart";
  readonly about: MarkedObject;
  readonly container: string;
  /** Reason, for example `OOMKilled, exit code 137`. */
  readonly text: string;
}

/** The object that a warning or a restart is about, such as a pod of the row's workload. */
export interface MarkedObject extends ObjectLocation {
  readonly kind: string;
}

/** An object that somebody has deleted. */
export interface DeletedObject extends MarkedObject {
  /** Store revision of the deletion. */
  readonly revision: number;
  readonly atMs: number;
  readonly author: string;
}

/** A moment of the past, as the server has resolved it. */
export interface PastMoment {
  readonly revision: number;
  /** The time in RFC 3339 format. */
  readonly time: string;
}
