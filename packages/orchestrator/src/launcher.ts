// Entry point for programs that start components in processes of their own. It does not load the components.
export { RuntimeConfigError, servedKinds } from "@sagong/api/runtime-config";
export {
  DEFAULT_SERVICE_IPS,
  parseServiceIps,
  serviceIpAt,
  ServiceRangeError,
} from "@sagong/api/service-ranges";
export type { User } from "@sagong/api/user";
export { STORE_ROOT } from "@sagong/apiserver/storage/key-path";
export {
  type ConnectedClient,
  connectWithKubeconfig,
} from "@sagong/client/connect-with-kubeconfig";
export { Informer } from "@sagong/client/informer/informer";
export type { ObjectClient } from "@sagong/client/object-client";
export {
  KUBECONFIG_CONTEXT,
  renewKubeconfig,
  writeKubeconfig,
} from "@sagong/client/pki/kubeconfig-file";
export {
  type ClusterPki,
  type KeyPair,
  makeStoreCertificates,
  openPki,
  PkiError,
  STORE_CERTIFICATES,
} from "@sagong/client/pki/pki";
export { renewCertificates } from "@sagong/client/pki/renew-certificates";
export {
  certificateSerials,
  REVOCATIONS,
  revokeCertificates,
} from "@sagong/client/pki/revocations";
export { openServiceAccountKey } from "@sagong/client/pki/open-sa-key";
export { runTool } from "@sagong/network/nftables/run-tool";
export { readSockets } from "@sagong/network/proxy/sockets/read-sockets";
export {
  clusterNamespaceEntrance,
  entranceOfProcess,
  findLeftContainers,
  hasComponentsLeft,
  hasGroupsWithoutRoot,
  hasManyIds,
  newUserNamespace,
  userNamespaceEntrance,
  userNamespaceObstacle,
} from "@sagong/node/agent/runtime/rootless/entrance";
export {
  examineTun,
  obstaclesText,
  type RootlessObstacle,
  rootlessObstacles,
} from "@sagong/node/agent/runtime/rootless/rootless-obstacles";
export { loadBridgeFilterWithoutRoot } from "@sagong/node/agent/network/bridged-packets";
export { CNI_BIN_DIRS } from "@sagong/node/agent/runtime/network/cni-network";
export { requirePodNetworks } from "@sagong/node/agent/runtime/network/requirements";
export { ociObstacle } from "@sagong/node/agent/runtime/oci/requirements";
export { findRunc } from "@sagong/node/agent/runtime/oci/runc";
export {
  HOST_PROCESS_POLICIES,
  type HostProcessPolicy,
  type WantedRuntime,
} from "@sagong/node/agent/runtime/runtime-kind";
export { loadSchedulerConfiguration } from "@sagong/scheduler/config/load-configuration";
