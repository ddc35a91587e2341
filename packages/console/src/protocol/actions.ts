/**
 * Messages about actions. The page previews an intent, and confirms the preview by its ID. No other
 * call changes the cluster or the store.
 */
import type { UndoSinceOptions, UndoSincePlan } from "@sagong/client/objects";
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

export type Intents = Readonly<Record<ObjectAction, ObjectsIntent>> & {
  /** `before` is the YAML from the beginning of the edit. */
  readonly edit: {
    readonly place: ObjectLocation;
    readonly before: string;
    readonly after: string;
  } & Consents;
  /** `namespace` is for objects that name none. Default: that of the kubeconfig. */
  readonly create: { readonly yaml: string; readonly namespace?: string | undefined };
  /** Reverts the change of one revision. */
  readonly undo: { readonly place: ObjectLocation; readonly revision: number } & Consents;
  readonly undoSince: { readonly sinceMs: number } & Omit<UndoSinceOptions, "since">;
  /** `modRevision` is that of the beginning of the edit, or 0 for a new key. */
  readonly putKey: KeyIntent & { readonly text: string; readonly modRevision: number } & Consents;
  readonly deleteKey: KeyIntent;
};

export type Intent = { [K in keyof Intents]: { readonly kind: K } & Intents[K] }[keyof Intents];

export interface ObjectsIntent {
  readonly places: readonly ObjectLocation[];
  /** Required for `scale`. */
  readonly replicas?: number | undefined;
}

export interface KeyIntent {
  readonly key: string;
  /** Whether a key of the API server may be changed. */
  readonly isUnlocked: boolean;
}

export type Consents = Pick<UndoSinceOptions, "except" | "force" | "deleteData">;

export interface Preview extends Partial<Pick<UndoSincePlan, "conflicts" | "spared">> {
  readonly id: string;
  /**
   * - `outdated`: nothing was written, because this preview differs from the confirmed one.
   * - `waiting`: some steps are not complete. Confirm again to repeat them.
   */
  readonly state: "open" | "outdated" | "waiting" | "done";
  readonly summary?: string | undefined;
  readonly steps: readonly Step[];
  readonly notes: readonly string[];
  /** The reason why no step is possible. */
  readonly refusal?: string | undefined;
  /** Whether the call `predict` knows the effect on pods. */
  readonly canPredict: boolean;
}

/** One write. */
export interface Step {
  readonly action: "create" | "change" | "delete" | "evict" | "keep";
  /** For example `deployment.apps/web`, or a key of the store. */
  readonly about: string;
  readonly namespace?: string | undefined;
  /** The page of a new object. */
  readonly place?: ObjectLocation | undefined;
  /** In an outdated preview: what has happened to the object since the confirmed one. */
  readonly news?: string | undefined;
  /** Changed fields, for example `spec.replicas: 2 → 1`. */
  readonly fields: readonly string[];
  readonly notes?: readonly string[] | undefined;
  /** The data that the step destroys. */
  readonly loss?: string | undefined;
  /** The reason why the step is refused. The other steps happen without it. */
  readonly fault?: string | undefined;
  /** The reason why the step is not complete yet. */
  readonly waiting?: string | undefined;
}
