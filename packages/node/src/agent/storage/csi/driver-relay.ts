/**
 * Forwards calls from the cluster's controllers to a storage driver on this node, which can only be
 * reached through its socket. Requests are POST /csi/DRIVER/METHOD, with messages in gRPC's wire
 * format.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { ControllerService } from "@sagong/api/gen/grpc/csi";
import { readStream } from "@sagong/base/real";
import { type MethodDescriptor, RpcError, StatusCode } from "@sagong/rpc";
import { VolumeError } from "../../pod/volumes/volume-context.ts";
import type { CsiDrivers } from "./csi-drivers.ts";

/** Maximum message size, as in gRPC servers. */
export const MAX_MESSAGE_BYTES: number = 4 * 1024 * 1024;

type AnyCall = MethodDescriptor<unknown, unknown, "unary">;

/** Only the methods that controllers need. The driver's other services are for its node. */
const METHODS: ReadonlyMap<string, AnyCall> = new Map(
  Object.values(ControllerService.methods).map((method) => [
    method.path.split("/").at(-1) ?? "",
    method as unknown as AnyCall, // Messages are only decoded and encoded again.
  ]),
);

export class DriverRelay {
  readonly #drivers: Pick<CsiDrivers, "get">;

  constructor(drivers: Pick<CsiDrivers, "get">) {
    this.#drivers = drivers;
  }

  /** Returns false if the path is not one of these methods. Rejects if the request is too large. */
  async handle(request: IncomingMessage, response: ServerResponse): Promise<boolean> {
    const { pathname } = new URL(request.url ?? "/", "https://agent");
    const [, , driver = "", name = ""] = pathname.split("/").map(decodeURIComponent);
    const method = METHODS.get(name);
    if (request.method !== "POST" || !method) return false;
    const body = await readStream(request, MAX_MESSAGE_BYTES);
    try {
      const answer = await this.#drivers.get(driver).call(method, method.request.decode(body));
      response.writeHead(200, { "content-type": "application/grpc+proto" });
      response.end(method.response.encode(answer));
    } catch (error) {
      if (!(error instanceof VolumeError)) throw error;
      const { cause } = error;
      const code = cause instanceof RpcError ? cause.code : StatusCode.unavailable;
      response.writeHead(502, { "content-type": "text/plain; charset=utf-8", "grpc-status": code });
      response.end(error.message);
    }
    return true;
  }
}
