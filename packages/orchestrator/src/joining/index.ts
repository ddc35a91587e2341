/** Adds machines to a cluster. */
export { OWN_ADDRESS } from "../layout/network.ts";
export { caCertHash, CLUSTER_INFO, type ClusterInfo, readClusterInfo } from "./cluster-info.ts";
export { HOST_NETWORK, KUBEADM_CONFIG, KUBELET_CONFIG, readSettings } from "./cluster-settings.ts";
export { joinCluster, type JoinedNode } from "./join-cluster.ts";
export { findControlPlane } from "./join-control-plane.ts";
export { serversFileOf } from "./joined-cluster.ts";
export { chooseLiveServer } from "./live-server.ts";
export { joinCommand, newBootstrapToken, tokenSecret } from "./new-token.ts";
export {
  createNodeTlsReader,
  nodeCertificateSerials,
  readServingCertificate,
  startCertificateRenewal,
} from "./node-certificates.ts";
