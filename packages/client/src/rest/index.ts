/** The object client over Kubernetes REST, and kubeconfig files. */
export { ConnectionError } from "./connection-error.ts";
export { findKubeconfig, kubeconfigPaths } from "./find-kubeconfig.ts";
export {
  decodeExtraKey,
  decodeHeaderValue,
  encodeHeaderValue,
  headerValues,
} from "./header-values.ts";
export { apiServerUrl } from "./in-cluster-config.ts";
export { type Kubeconfig, loadKubeconfig } from "./kubeconfig.ts";
export { KubeconfigError } from "./merge-kubeconfigs.ts";
export { RestConnection, type RestRequest } from "./rest-connection.ts";
export { RestObjectClient } from "./rest-object-client.ts";
export { queryText, type ResourcePath, resourcePath } from "./rest-path.ts";
export { userHeaders } from "./user-headers.ts";
