// All components, for programs that run several of them in one process
export {
  DEFAULT_NODE_PORTS,
  DEFAULT_SERVICE_IPS,
  parseNodePorts,
  parseServiceIps,
  RuntimeConfigError,
  servedKinds,
  ServiceRangeError,
  startApiServer,
} from "./apiserver.js";
export {
  type ComponentDependencies,
  type ComponentServer,
  type ComponentServerOptions,
  type ConnectedClient,
  connectWithKubeconfig,
  DelegatedAccess,
  KubeconfigError,
  type RunningComponent,
  startComponentServer,
} from "./components.js";
export { renewCertificates } from "@sagong/client/pki/renew-certificates";
export {
  AddressPool,
  CERTIFICATE_LIFETIME_MS,
  controllerUser,
  type ControllerManagerOptions,
  NODE_LIFECYCLE_DEFAULTS,
  NODE_MASK_SIZES,
  NodeRanges,
  type NodeRangeSettings,
  startControllerManager,
} from "./controllers.js";
export {
  CNI_BIN_DIRS,
  defaultStoreFolder,
  endOrphanedPods,
  EVICTION_DEFAULTS,
  type EvictionOptions,
  hasGroupsWithoutRoot,
  hasManyIds,
  findRunc,
  hostEnvironment,
  hostSecrets,
  type NodeAgent,
  type NodeAgentOptions,
  type NodeRuntimeOptions,
  ociObstacle,
  openNodeRuntime,
  openProcessRuntime,
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
  readDockerConfig,
  readNetworkList,
  requirePodNetworks,
  startNodeAgent,
  removeMountedFolder,
  userNamespaceEntrance,
  userNamespaceObstacle,
  type WantedRuntime,
} from "./node-agent.js";
export {
  loadSchedulerConfiguration,
  type SchedulerOptions,
  type SchedulerSettings,
  startScheduler,
} from "./scheduler.js";
// Other parts of a cluster
export type {
  StartApiServerDependencies,
  StartApiServerOptions,
} from "@sagong/apiserver/server/api-server-options";
export type { RunningApiServer } from "@sagong/apiserver/server/start-api-server";
export { serviceIpAt } from "@sagong/api/service-ranges";
export {
  type ClusterPki,
  type KeyPair,
  makeStoreCertificates,
  openPki,
  PkiError,
  STORE_CERTIFICATES,
} from "@sagong/client/pki/pki";
export {
  certificateSerials,
  REVOCATIONS,
  revokeCertificates,
} from "@sagong/client/pki/revocations";
export { renewAuthority } from "@sagong/client/pki/certificate-authority";
export { listCertificates } from "@sagong/client/pki/list-certificates";
export { openServiceAccountKey } from "@sagong/client/pki/open-sa-key";
export { STORE_ROOT } from "@sagong/apiserver/storage/key-path";
export {
  KUBECONFIG_CONTEXT,
  renewKubeconfig,
  writeKubeconfig,
} from "@sagong/client/pki/kubeconfig-file";
export {
  type NetworkPolicyOptions,
  type RunningNetworkPolicies,
  startNetworkPolicies,
} from "@sagong/network/network-policy/start-network-policies";
export type { ObjectClient } from "@sagong/client/object-client";
export type { User } from "@sagong/api/user";
export {
  createGrpcObjectClient,
  type GrpcObjectClientOptions,
} from "@sagong/client/grpc/grpc-object-client";
