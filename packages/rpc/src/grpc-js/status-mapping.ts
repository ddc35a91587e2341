/** Converts errors and metadata between grpc-js and this package. */
import type { Metadata as GrpcMetadata, ServiceError } from "@grpc/grpc-js";
import { errorText } from "@sagong/base";
import { MessageDecodeError } from "../message/decode-error.ts";
import { type Metadata, RpcError, StatusCode } from "../status.ts";
import { grpcJs } from "./library.ts";

const CODES = new Set<number>(Object.values(StatusCode));

/** Converts an error of a grpc-js call. The code and the peer's message stay the same. */
export function toRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  if (isServiceError(error)) {
    // isServiceError has checked that the code is in CODES.
    return new RpcError(error.code as StatusCode, error.details, {
      trailers: fromGrpcMetadata(error.metadata),
      cause: error,
    });
  }
  const message = errorText(error);
  if (error instanceof MessageDecodeError) return new RpcError(StatusCode.internal, message);
  return new RpcError(StatusCode.unknown, message, { cause: error });
}

function isServiceError(error: unknown): error is ServiceError {
  return (
    error instanceof Error &&
    "code" in error &&
    typeof error.code === "number" &&
    CODES.has(error.code) &&
    "details" in error
  );
}

export function toGrpcMetadata(metadata: Metadata | undefined): GrpcMetadata {
  const result = new (grpcJs().Metadata)();
  for (const [name, value] of Object.entries(metadata ?? {})) {
    result.set(name, name.endsWith("-bin") ? Buffer.from(value, "base64") : value);
  }
  return result;
}

export function fromGrpcMetadata(metadata: GrpcMetadata | undefined): Metadata {
  const result: Record<string, string> = {};
  for (const [name, value] of Object.entries(metadata?.getMap() ?? {})) {
    result[name] = typeof value === "string" ? value : value.toString("base64");
  }
  return result;
}
