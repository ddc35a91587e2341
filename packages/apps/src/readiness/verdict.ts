/** The input and the result of `judgeReadiness()`. */
import type { ServiceState } from "@sagong/addons/annotations";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodProblem } from "./pod-problem.ts";

export interface Verdict {
  readonly kind: "ready" | "waiting" | "failed";
  readonly cause: Cause;
  /** The pod that shows the cause. */
  readonly pod?: Pod | undefined;
  /** A failure only counts after it has lasted this long. Default: 0. */
  readonly patienceMs?: number;
}

export type Cause =
  | { readonly kind: "up" | "done" | "repeats" | "stopped" | "no-replicas" | "replaced-by-hand" }
  | { readonly kind: "starting" | "unsettled" | "no-pods" }
  | { readonly kind: "status"; readonly why: string }
  | { readonly kind: "no-image"; readonly image: string }
  | { readonly kind: "crashed"; readonly exitCode: number; readonly isJob: boolean }
  | { readonly kind: "timeout"; readonly ms: number; readonly state: ServiceState | undefined }
  | Extract<ServiceState, { kind: "blocked" | "unhealthy" | "restarting" | "exited" }>
  | Extract<PodProblem, { kind: "unschedulable" | "image" | "stuck" }>;
