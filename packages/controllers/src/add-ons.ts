/** The program's additions to the controller manager. Without them, it knows Kubernetes alone. */
import type { Resource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Controller, ControllerContext } from "@sagong/client/controller";

export interface ControllerAddOns {
  /** Controllers that start at once. */
  readonly immediate?: (context: ControllerContext) => readonly Controller[];
  /** Controllers that start later. `serves` says whether the API server has all these resources. */
  readonly deferred?: (
    context: ControllerContext,
    serves: (...needed: readonly Resource[]) => boolean,
  ) => readonly Controller[];
  /** Whether the pod's endpoints are not ready, despite `publishNotReadyAddresses`. */
  readonly isWithheld?: (pod: Pod) => boolean;
  /** Whether a stateful set updates the pod although it is not ready. */
  readonly updatesUnready?: (pod: Pod) => boolean;
}
