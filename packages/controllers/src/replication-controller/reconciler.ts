/** Replication controllers, which work like replica sets but have a map as their selector. */
import { REPLICATION_CONTROLLERS } from "@sagong/api";
import type { ReplicationController } from "@sagong/api/gen/core-v1";
import type { ControllerContext, EventRecorder } from "@sagong/client/controller";
import { ReplicatedController, type ReplicatedKind } from "../replica-set/reconciler.ts";

const KIND: ReplicatedKind<ReplicationController> = {
  queue: "replicationmanager",
  resource: REPLICATION_CONTROLLERS,
  selectorOf: ({ spec }) => ({ matchLabels: spec?.selector }),
  tellsTerminating: false,
};

/**
 * Has the same name as in kube-controller-manager, where "controller" already means the API object.
 */
export class ReplicationManager extends ReplicatedController<ReplicationController> {
  constructor(context: ControllerContext, events: EventRecorder) {
    super(context.as("replication-controller"), events, KIND);
  }
}
