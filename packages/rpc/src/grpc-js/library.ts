/**
 * Loads @grpc/grpc-js on first use. Loading its 60 modules takes 0.1 s, which programs on the
 * default transport avoid. Other files in this folder import only its types. The package `sagong`
 * does not depend on grpc-js: users who choose this transport install it themselves.
 */
import { createRequire } from "node:module";
import { hasCode } from "@sagong/base";
import type * as GrpcJs from "@grpc/grpc-js";

export function grpcJs(): typeof GrpcJs {
  try {
    return createRequire(import.meta.url)("@grpc/grpc-js") as typeof GrpcJs; // The types of the same package.
  } catch (error) {
    if (!hasCode(error, "MODULE_NOT_FOUND")) throw error;
    throw new Error(
      "Cannot use the transport grpc-js: its library is not installed; run npm install @grpc/grpc-js",
      { cause: error },
    );
  }
}
