/** The object client over gRPC. */
export { createGrpcObjectClient, GrpcObjectClient } from "./grpc-object-client.js";
export { fromJsonBytes, toJsonBytes, toNameBytes, toObjectBytes } from "./json-bytes.js";
export { toRpcError } from "./status-trailer.js";
