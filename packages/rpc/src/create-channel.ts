import type { ChannelOptions } from "./channel-options.ts";
import type { Channel } from "./channel.ts";
import { createGrpcJsChannel } from "./grpc-js/channel.ts";
import { createHttp2Channel } from "./http2/client/http2-channel.ts";
import { DEFAULT_TRANSPORT } from "./transport.ts";

/**
 * Creates a channel on the transport that the options select. The channel connects on its first
 * call. Throws `TypeError` if the endpoint is not valid.
 */
export function createChannel(options: ChannelOptions): Channel {
  switch (options.transport ?? DEFAULT_TRANSPORT) {
    case "http2":
      return createHttp2Channel(options);
    case "grpc-js":
      return createGrpcJsChannel(options);
  }
}
