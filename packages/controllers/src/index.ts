/** The controller manager and its control loops. */
export type { ControllerAddOns } from "./add-ons.ts";
export { deferredControllers, immediateControllers } from "./all-controllers.ts";
export { AttachDetachController } from "./attach-detach/reconciler.ts";
export { CERTIFICATE_LIFETIME_MS } from "./certificate-signing/reconciler.ts";
export { CsiAttacher } from "./csi-attacher/reconciler.ts";
export { AgentDrivers } from "./csi-drivers/agent-drivers.ts";
export { CsiProvisioner } from "./csi-provisioner/reconciler.ts";
export { CsiResizer } from "./csi-resizer/reconciler.ts";
export { CsiSnapshotter } from "./csi-snapshotter/reconciler.ts";
export { nodeNameOf } from "./daemon-set/placement.ts";
export { hasTemplateOf } from "./deployment/new-replica-set.ts";
export { DeploymentController } from "./deployment/reconciler.ts";
export { DisruptionController } from "./disruption/reconciler.ts";
export { GarbageCollector } from "./garbage-collector/reconciler.ts";
export { ExternalMetrics } from "./horizontal-pod-autoscaler/external-metrics.ts";
export { JobController } from "./job/reconciler.ts";
export { AddressPool } from "./load-balancer/address-pool.ts";
export { NODE_MASK_SIZES, NodeRanges, type NodeRangeSettings } from "./node-ipam/node-ranges.ts";
export { NODE_LIFECYCLE_DEFAULTS } from "./node-lifecycle/reconciler.ts";
export { PersistentVolumeController } from "./persistent-volume/reconciler.ts";
export { ReplicaSetController } from "./replica-set/reconciler.ts";
export { ResourceQuotaController } from "./resource-quota/reconciler.ts";
export { startCleanupControllers } from "./start-cleanup-controllers.ts";
export {
  type ControllerManagerOptions,
  startControllerManager,
} from "./start-controller-manager.ts";
export { StatefulSetController } from "./stateful-set/reconciler.ts";
export { VolumeSnapshotController } from "./volume-snapshot/reconciler.ts";
