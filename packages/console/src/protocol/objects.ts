/** Messages about one object. */
import type { Answer } from "@sagong/insight/why";
import type { ActionName } from "./actions.ts";
import type { ObjectSummary } from "./summary.ts";
import type { Health } from "./table.ts";

export interface ObjectLocation {
  /** Type as for kubectl: `deployments.apps`. */
  readonly type: string;
  /** Undefined for objects without namespaces. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** The parts of an object's page that depend only on the object itself. */
export interface ObjectView {
  readonly kind: string;
  /** Undefined for kinds without a state, such as config maps. */
  readonly state?: Health | undefined;
  /** The actions that fit the object's state, with the usual one first. */
  readonly actions: readonly ActionName[];
  /** The requested number of replicas, if the object has one. */
  readonly replicas?: number | undefined;
  readonly summary: ObjectSummary;
}

export interface Explanation {
  readonly answer: Answer;
  /** Objects mentioned in the answer, keyed by display text such as `pod/web-1`. */
  readonly places: Readonly<Record<string, ObjectLocation>>;
  /** Advice collected from all causes, most helpful first. */
  readonly help: readonly string[];
  /** Resources that the user may not read. The answer may be incomplete. */
  readonly unseen: readonly string[];
}

export interface ObjectEvent {
  readonly atMs: number;
  readonly isWarning: boolean;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}
