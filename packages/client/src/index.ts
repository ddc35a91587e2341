/** The client interface to any API server. */
export { type ConnectedClient, connectWithKubeconfig } from "./connect-with-kubeconfig.js";
export { currentCertificate, type ServingKeyPair } from "./current-certificate.js";
export type {
  CreateOptions,
  DeleteOptions,
  ListOptions,
  ObjectClient,
  OtherResources,
  PatchOptions,
  PatchType,
  RequestOptions,
  UpdateOptions,
  WatchOptions,
  WriteOptions,
} from "./object-client.js";
export {
  type AnyOptions,
  type Forward,
  InterceptingClient,
  type ObjectRequest,
} from "./intercepting-client.js";
