/** Sagong's own annotations, labels and conditions. */
export { dataFoldersOf, DATA_FOLDERS } from "./data-folders.ts";
export { LOCAL_NODE_PORTS } from "./local-node-ports.ts";
export { RESTORED_AT } from "./restored-at.ts";
export { withPipefail } from "./shell/with-pipefail.ts";
export { RELEASE, RELEASED_BY, releasePartOf } from "./release-parts.ts";
export { RECREATE, RECREATED_KINDS } from "./recreate-annotation.ts";
export { STAYS_ON_FULL_DISK, staysOnFullDisk } from "./full-disk-annotation.ts";
export {
  HEARTBEAT_TIMEOUT,
  heartbeatTimeoutError,
  heartbeatTimeoutMs,
  SERVICE_RESTART,
} from "./heartbeat-timeout.ts";
export {
  EVENT_DETAILS,
  type EventDetails,
  eventDetailsAnnotations,
  eventDetailsOf,
} from "./event-details.ts";
export { isHostImage } from "./host-image.ts";
export {
  HOST_PROCESS_CHECK,
  HOST_PROCESS_FORBIDDEN,
  POD_NETWORK_MISSING,
  PROCESS_HANDLER,
} from "./host-processes.ts";
export {
  FIX_PREFIX,
  POD_CHECK_CONDITION,
  POD_CHECK_PATH,
  podCheckFailure,
  type PodCheckResult,
  type PodCheckStep,
} from "./pod-check.ts";
export {
  IDLE_TIMEOUT,
  ON_DEMAND,
  parseIdleTimeoutMs,
  SERVICE_IN_USE,
  USE_REPORT_MS,
} from "./scale-to-zero.ts";
export {
  NODE_TUNNEL,
  VXLAN_PORT,
  WIREGUARD_DEVICE_PREFIX,
  WIREGUARD_KEY,
  WIREGUARD_PORT,
} from "./pod-tunnels.ts";
export {
  isNamespacedImage,
  parseNamespacedImage,
  NAMESPACED_IMAGES_HOST,
  type NamespacedImage,
} from "./namespaced-image.ts";
export { JOIN_NETWORK, OFFER_NETWORK } from "./shared-network.ts";
export { isSimulatedNode, REAL_NODES, SIMULATED, SIMULATED_TAINT } from "./simulated-node.ts";
export { ALL_PORTS, allPortsError, NAMES_SERVICE, PLACEHOLDER_PORT } from "./stable-address.ts";
export { CERTIFIED_SERVICES, POD_IDENTITY_SIGNER } from "./pod-identity.ts";
export { type Ulimit, ULIMIT_NAMES, UNLIMITED } from "./ulimits.ts";
