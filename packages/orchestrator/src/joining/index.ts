/** Adds machines to a cluster. */
export { OWN_ADDRESS } from "../layout/network.js";
export { caCertHash, CLUSTER_INFO, type ClusterInfo, readClusterInfo } from "./cluster-info.js";
export { HOST_NETWORK, KUBEADM_CONFIG, KUBELET_CONFIG, readSettings } from "./cluster-settings.js";
export { joinCluster, type JoinedNode } from "./join-cluster.js";
export { findControlPlane } from "./join-control-plane.js";
export { serversFileOf } from "./joined-cluster.js";
export { chooseLiveServer } from "./live-server.js";
export { joinCommand, newBootstrapToken, tokenSecret } from "./new-token.js";
export {
  createNodeTlsReader,
  nodeCertificateSerials,
  readServingCertificate,
  startCertificateRenewal,
} from "./node-certificates.js";
