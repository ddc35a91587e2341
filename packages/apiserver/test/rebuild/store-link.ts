/**
 * One client's connection to the store. Tests can break the connection, or move it to a restarted
 * store.
 */
import { type Channel, RpcError, StatusCode } from "@sagong/rpc";

export class StoreLink implements Channel {
  /** Runs after each put, before the client gets the answer. */
  afterPut: (() => Promise<void>) | undefined;
  #channel: Channel | undefined;

  /** Ends all calls. New ones are refused until `connect()`. */
  async close(): Promise<void> {
    const channel = this.#channel;
    this.#channel = undefined;
    await channel?.close();
  }

  connect(channel: Channel): void {
    this.#channel = channel;
  }

  unary: Channel["unary"] = async (method, request, options) => {
    const response = await this.#requireChannel().unary(method, request, options);
    if (method.path.endsWith("/Put")) await this.afterPut?.();
    return response;
  };

  serverStream: Channel["serverStream"] = (...call) => this.#requireChannel().serverStream(...call);
  clientStream: Channel["clientStream"] = (...call) => this.#requireChannel().clientStream(...call);
  duplex: Channel["duplex"] = (...call) => this.#requireChannel().duplex(...call);

  #requireChannel(): Channel {
    if (!this.#channel) throw new RpcError(StatusCode.unavailable, "the link is broken");
    return this.#channel;
  }
}
