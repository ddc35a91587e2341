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
} from "../pod-state.ts";
export { checkNodeAffinity } from "./affinity.ts";
export { applyTypeDefaults } from "./built-in-types.ts";
export { aggregateRules } from "./cluster-role-aggregation.ts";
export { configNames } from "./config-names.ts";
export { defaultPullPolicy, mayRestartAll } from "./container.ts";
export {
  capabilityOf,
  type CsiVolume,
  csiVolumeOf,
  entriesOf,
  inlineVolumeOf,
  needsGroupChange,
  volumeContextOf,
} from "./csi-volume.ts";
export { REVISION_ANNOTATION, revisionOf } from "./deployment-revision.ts";
export { TRIGGER_TIME, withTriggerTime } from "./endpoints-trigger-time.ts";
export { localVolume } from "./local-volume.ts";
export { POD_CERTIFICATE_SECONDS, trustBundlePrefix } from "./signers.ts";
export { MIRROR_ANNOTATION } from "./mirror-pod.ts";
export { mountOptionsOf } from "./mount-options.ts";
export { taintsFromRules } from "./device-taints.ts";
export { normalizeZeroValues } from "./normalize-zero-values.ts";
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
} from "./pod-resource-claims.ts";
export { podTotals, type ResourceList } from "./pod-totals.ts";
export { isExtendedResource } from "./resource-name.ts";
export { amountOf } from "./resource-requirements.ts";
export { portsOf } from "./service-ports.ts";
export { classNameOf } from "./storage-class-name.ts";
export { SAFE_SYSCTLS } from "./sysctl.ts";
export { checkSpread } from "./topology-spread.ts";
export {
  BIND_COMPLETED,
  bindingPatch,
  CLAIM_PROTECTION,
  classAllowsNode,
  findVolume,
  hasLostClaim,
  hasProvisioner,
  isAccessibleFromNode,
  isBoundTo,
  isVolumeReservedFor,
  LOCAL_PROVISIONER,
  LOST_CLAIMS,
  nodeNamesOfVolume,
  nodeOfVolume,
  NODES_WITHOUT_ROOM,
  PROVISIONED_BY,
  SELECTED_NODE,
  selectsVolumes,
  STORAGE_PROVISIONER,
  VOLUME_PROTECTION,
  waitsForConsumer,
} from "./volume-binding.ts";
export { VOLUME } from "./volume.ts";
export { claimOwnerError, volumeClaimName, volumeClaimNames } from "./volume-claims.ts";
export { withoutResizeStatus } from "./volume-expansion-status.ts";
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
} from "./volume-snapshot-names.ts";
export { pathCovers, RBAC_WILDCARD, ruleAllows } from "./rule-matches.ts";
