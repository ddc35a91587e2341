/** Rules for the types that several kinds share. */
export {
  type AvailabilityOptions,
  hasEnded,
  isActive,
  isAvailable,
  isReady,
  isTerminating,
  nextAvailableAtMs,
  readyTimeOf,
} from "../pod-state.js";
export { checkNodeAffinity } from "./affinity.js";
export { applyTypeDefaults } from "./built-in-types.js";
export { aggregateRules } from "./cluster-role-aggregation.js";
export { configNames } from "./config-names.js";
export { defaultPullPolicy, mayRestartAll } from "./container.js";
export {
  capabilityOf,
  type CsiVolume,
  csiVolumeOf,
  entriesOf,
  inlineVolumeOf,
  needsGroupChange,
  volumeContextOf,
} from "./csi-volume.js";
export { REVISION_ANNOTATION, revisionOf } from "./deployment-revision.js";
export { TRIGGER_TIME, withTriggerTime } from "./endpoints-trigger-time.js";
export { localVolume } from "./local-volume.js";
export { POD_CERTIFICATE_SECONDS, trustBundlePrefix } from "./signers.js";
export { MIRROR_ANNOTATION } from "./mirror-pod.js";
export { mountOptionsOf } from "./mount-options.js";
export { taintsFromRules } from "./device-taints.js";
export { normalizeZeroValues } from "./normalize-zero-values.js";
export {
  canBeReserved,
  CLAIM_FINALIZER,
  claimEntriesOf,
  claimNameOf,
  claimsOfPod,
  consumerOf,
  EXTENDED_RESOURCES_ENTRY,
  isClaimedResource,
  isClaimOwnedBy,
  isReservedFor,
  noLongerNeedsClaims,
} from "./pod-resource-claims.js";
export { podTotals, type ResourceList } from "./pod-totals.js";
export { isExtendedResource } from "./resource-name.js";
export { amountOf } from "./resource-requirements.js";
export { portsOf } from "./service-ports.js";
export { classNameOf } from "./storage-class-name.js";
export { SAFE_SYSCTLS } from "./sysctl.js";
export { checkSpread } from "./topology-spread.js";
export {
  BIND_COMPLETED,
  bindingPatch,
  CLAIM_PROTECTION,
  classAllowsNode,
  findVolume,
  hasProvisioner,
  isAccessibleFromNode,
  isBoundTo,
  isVolumeReservedFor,
  LOCAL_PROVISIONER,
  nodeNamesOfVolume,
  nodeOfVolume,
  NODES_WITHOUT_ROOM,
  PROVISIONED_BY,
  SELECTED_NODE,
  selectsVolumes,
  STORAGE_PROVISIONER,
  VOLUME_PROTECTION,
  waitsForConsumer,
} from "./volume-binding.js";
export { claimOwnerError, volumeClaimName, volumeClaimNames } from "./volume-claims.js";
export { withoutResizeStatus } from "./volume-expansion-status.js";
export {
  BEING_CREATED,
  BEING_DELETED,
  BOUND_PROTECTION,
  CLAIM_AS_SOURCE,
  CONTENT_PROTECTION,
  contentNameOf,
  DEFAULT_CLASS,
  MANAGED_BY,
  SECRET_NAME,
  SECRET_NAMESPACE,
  SOURCE_PROTECTION,
} from "./volume-snapshot-names.js";
export { pathCovers, RBAC_WILDCARD, ruleAllows } from "./rule-matches.js";
