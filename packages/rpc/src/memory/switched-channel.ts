/**
 * A channel whose server may come and go, like the process behind a socket. Each call uses the
 * target channel that is available when the call begins. If there is no target, the call fails with
 * the reason.
 */
import type { Channel } from "../channel.ts";
import { refusedCall } from "../refused-call.ts";
import { channelClosedError, RpcError } from "../status.ts";

/**
 * Closing this channel also closes its current target. Earlier targets must be closed by their
 * creator.
 */
export function createSwitchedChannel(behind: () => Channel | RpcError): Channel {
  let closed: RpcError | undefined;
  const current = (): Channel | RpcError => closed ?? behind();
  const requireChannel = (): Channel => {
    const channel = current();
    if (channel instanceof RpcError) throw channel;
    return channel;
  };
  return {
    unary: async (...call) => requireChannel().unary(...call),
    async *serverStream(...call) {
      yield* requireChannel().serverStream(...call);
    },
    clientStream: async (...call) => requireChannel().clientStream(...call),
    duplex: (...call) => {
      const channel = current();
      return channel instanceof RpcError ? refusedCall(channel) : channel.duplex(...call);
    },
    close: async () => {
      const channel = current();
      closed = channelClosedError();
      if (!(channel instanceof RpcError)) await channel.close();
    },
  };
}
