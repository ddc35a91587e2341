/** The object client over gRPC. */
export { createGrpcObjectClient, GrpcObjectClient } from "./grpc-object-client.ts";
export { fromJsonBytes, toJsonBytes, toNameBytes, toObjectBytes } from "./json-bytes.ts";
export { toRpcError } from "./status-trailer.ts";
