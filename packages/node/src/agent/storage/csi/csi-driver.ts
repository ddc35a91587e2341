/** Client of a storage driver on this node, which listens on a socket. */
import { NodeService } from "@sagong/api/gen/grpc/csi";
import { type Channel, type MethodDescriptor, RpcError, StatusCode } from "@sagong/rpc";
import { VolumeError } from "../../pod/volumes/volume-context.ts";
import { pluginChannel } from "../../runtime/plugin-channel.ts";

/** Timeout of one call, as in the kubelet. */
const CALL_MS = 120_000;
/** Names of status codes as Go's clients write them, because people search for these. */
const CODES = new Map<StatusCode, string>(
  Object.entries(StatusCode).map(([name, code]) => [
    code,
    `${name.charAt(0).toUpperCase()}${name.slice(1)}`,
  ]),
);

export class CsiDriver {
  readonly name: string;
  readonly #channel: Channel;
  #capabilities: Promise<ReadonlySet<number>> | undefined;

  constructor(name: string, endpoint: string) {
    this.name = name;
    this.#channel = pluginChannel(endpoint);
  }

  /** Whether the driver has a capability (`NodeCapability`). The driver is asked only once. */
  async hasCapability(capability: number): Promise<boolean> {
    this.#capabilities ??= this.#readCapabilities();
    try {
      return (await this.#capabilities).has(capability);
    } catch (error) {
      this.#capabilities = undefined;
      throw error;
    }
  }

  /** Calls the driver. Rejects with `VolumeError` if the driver returns an error. */
  async call<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#channel.unary(method, request, { timeoutMs: CALL_MS });
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      const code = CODES.get(error.code) ?? String(error.code);
      throw new VolumeError(`rpc error: code = ${code} desc = ${error.message}`, { cause: error });
    }
  }

  async close(): Promise<void> {
    await this.#channel.close();
  }

  async #readCapabilities(): Promise<ReadonlySet<number>> {
    const { capabilities } = await this.call(NodeService.methods.nodeGetCapabilities, {});
    return new Set(capabilities.flatMap(({ rpc }) => rpc?.type ?? []));
  }
}
