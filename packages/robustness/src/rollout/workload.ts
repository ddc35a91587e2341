/**
 * A kind of workload under simulation, complete in one file of `workloads/`: its objects, the
 * users' actions, and the guarantees that must hold during the run and at the end. Everything else
 * in a run is the same for all workloads.
 *
 * To add one: create such a file, add it to `workloads/all-workloads.ts`, and add its guarantees with
 * their sources to `rollout-guarantees.ts`.
 */
import type { KubeObject, Resource, Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Random } from "@sagong/base";
import type { World } from "../world/world.ts";
import type { ClusterSize, FaultStep } from "./fault-plan.ts";
import type { StoreChange, SimulatedStore } from "./simulated-store.ts";
import type { RequestObserver, Verb } from "./simulated-watch.ts";
import type { ViolationLog } from "./violation-log.ts";

/** A user's request, as plain data: a plan can be printed, shortened and run again. */
export type UserRequest =
  | {
      readonly verb: "create";
      readonly resource: Resource;
      readonly object: KubeObject;
      /** Whether the user gives up if the answer is Invalid. Default: that answer fails the run. */
      readonly mayBeInvalid?: boolean;
    }
  /** A merge patch. */
  | {
      readonly verb: "patch";
      readonly resource: Resource;
      readonly name: string;
      readonly patch: object;
    }
  | {
      readonly verb: "delete";
      readonly resource: Resource;
      readonly name: string;
      readonly propagationPolicy?: "Background" | "Foreground" | "Orphan";
    }
  /** Deletes one of the existing pods. */
  | { readonly verb: "delete-pod" }
  /**
   * Changes annotations of a deployment and its replica sets, and acts as a foreign scheduler.
   * Other writers then get a conflict.
   */
  | { readonly verb: "meddle"; readonly name: string }
  /** kubectl drain, followed by uncordon when it is done or after `limitMs`. */
  | { readonly verb: "drain"; readonly node: number; readonly limitMs: number };

export interface UserAction {
  /** A name for reports, such as `scale`. */
  readonly kind: string;
  readonly request: UserRequest;
}
export type UserStep = UserAction & { readonly atMs: number };

export interface WorkloadPlan {
  /** Objects that are created before anything else runs. */
  readonly begin: readonly UserAction[];
  readonly steps: readonly (UserStep | FaultStep)[];
  /**
   * The user's final changes after all faults have ended. These changes allow everything to finish.
   */
  readonly settle: readonly UserAction[];
}

/** The data that a workload's checker may use. */
export interface CheckerContext {
  readonly world: World;
  readonly store: SimulatedStore;
  readonly violationLog: ViolationLog;
  /**
   * Returns the program that last requested this verb on `resource/name`, and the time of the
   * request.
   */
  readonly askedBy: (verb: Verb, key: string) => RequestOrigin | undefined;
  /** Pods with running containers, on any machine. */
  readonly running: () => readonly Stored<Pod>[];
}

export interface RequestOrigin {
  readonly program: string;
  readonly atMs: number;
}

export interface WorkloadChecker extends Partial<RequestObserver> {
  /** Called for each change of the store, when it happens. */
  onChange(change: StoreChange): void;
  /**
   * Called after all faults have ended. Describes the first thing that is missing from the final
   * state.
   */
  describeMissing(): string | undefined;
}

export interface Workload {
  /** A name for `--workload` and reports. */
  readonly name: string;
  /** Resources whose watches may be delayed by faults, in addition to pods. */
  readonly resources: readonly string[];
  /** End of the changes and faults, for workloads that need more time than the default. */
  readonly safetyMs?: number;
  /** Default: all kinds of faults. "own" allows only the faults in the workload's own plan. */
  readonly faults?: "not on nodes" | "own";
  readonly plan: (
    random: Random,
    cluster: ClusterSize & { readonly safetyMs: number },
  ) => WorkloadPlan;
  readonly check: (scene: CheckerContext) => WorkloadChecker;
}
