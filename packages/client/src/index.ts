/** The client interface to any API server. */
export { type ConnectedClient, connectWithKubeconfig } from "./connect-with-kubeconfig.ts";
export { currentCertificate, type ServingKeyPair } from "./current-certificate.ts";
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
} from "./object-client.ts";
export {
  type AnyOptions,
  ClientWrapper,
  type Forward,
  InterceptingClient,
  type ObjectRequest,
  WrappedClient,
} from "./intercepting-client.ts";
