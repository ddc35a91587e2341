/** Messages about actions on objects. */
import type { FieldChange } from "@sagong/api/patch";
import type { Outcome } from "@sagong/insight/fork";
import type { ObjectLocation } from "./objects.ts";

/**
 * - `restart` replaces all pods of a workload.
 * - `run` starts a job from a cron job's template.
 * - `suspend` and `resume` apply to cron jobs, jobs, and the rollouts of deployments.
 * - `drain` cordons a node, and evicts the pods that may leave now.
 * - `force` deletes a pod without waiting for its node to confirm.
 */
export type ObjectAction =
  | "restart"
  | "scale"
  | "run"
  | "suspend"
  | "resume"
  | "cordon"
  | "uncordon"
  | "drain"
  | "delete"
  | "force";

/** `edit` opens the editor. The page handles it without the server. */
export type ActionName = ObjectAction | "edit";

export interface ActionRequest extends ObjectLocation {
  readonly action: ObjectAction;
  /** Required for `scale`. */
  readonly replicas?: number | undefined;
}

export interface ActionResult {
  /** Rest of a sentence that begins with the object, for example `is cordoned`. */
  readonly text: string;
  /** The object that the action has created. */
  readonly created?: ObjectLocation | undefined;
  /** Reasons why a drain is not complete. Repeat the action until there are none. */
  readonly waiting?: readonly string[] | undefined;
}

export interface ActionPlanRequest {
  readonly action: "scale" | "drain";
  readonly places: readonly ObjectLocation[];
  /** Required for `scale`. */
  readonly replicas?: number | undefined;
}

export interface CreateRequest {
  /** One or more documents. */
  readonly yaml: string;
  /** For objects that name no namespace. Default: that of the kubeconfig. */
  readonly namespace?: string | undefined;
  /** Whether to change nothing, and only say what would happen. */
  readonly isPlan: boolean;
}

export interface CreateResult {
  /** One result for each object, in the order of the documents. */
  readonly objects: readonly CreatedObject[];
  /** Only in a plan that changes something. */
  readonly outcome?: Outcome | undefined;
}

export type CreatedObject =
  | {
      readonly outcome: "created" | "changed" | "unchanged";
      /** For example `deployment.apps/web`. */
      readonly about: string;
      readonly place: ObjectLocation;
      /** Only in a plan. */
      readonly changes: readonly FieldChange[];
    }
  /** `about` is empty if the document cannot be read. */
  | { readonly outcome: "failed"; readonly about: string; readonly message: string };
