/** The object client over Kubernetes REST, and kubeconfig files. */
export { ConnectionError } from "./connection-error.js";
export { findKubeconfig, kubeconfigPaths } from "./find-kubeconfig.js";
export {
  decodeExtraKey,
  decodeHeaderValue,
  encodeHeaderValue,
  headerValues,
} from "./header-values.js";
export { apiServerUrl } from "./in-cluster-config.js";
export { type Kubeconfig, loadKubeconfig } from "./kubeconfig.js";
export { KubeconfigError } from "./merge-kubeconfigs.js";
export { RestConnection, type RestRequest } from "./rest-connection.js";
export { RestObjectClient } from "./rest-object-client.js";
export { queryText, type ResourcePath, resourcePath } from "./rest-path.js";
export { userHeaders } from "./user-headers.js";
