/** Many streams over one connection: WebSocket channels and SPDY. */
export { type AcceptedSocket, acceptWebsocket } from "./accept-websocket.ts";
export {
  COMMAND_HEADERS,
  COMMAND_STREAMS,
  isWanted,
  requestCommandStreams,
  type RequestedStreams,
} from "./command-streams.ts";
export { causeOf, openForwardedPort, PORT_FORWARD_HEADERS } from "./forwarded-port.ts";
export { SessionKeepalive } from "./session-watch.ts";
export {
  dataFrame,
  FrameReader,
  goawayFrame,
  openFrame,
  pingFrame,
  replyFrame,
  resetFrame,
} from "./spdy/frame.ts";
export { HeaderReader, type Headers, HeaderWriter } from "./spdy/header-block.ts";
export { HEADER_DICTIONARY } from "./spdy/header-dictionary.ts";
export { SpdyConnection, SpdyStream } from "./spdy/spdy-connection.ts";
export { SpdyError } from "./spdy/spdy-error.ts";
export { type UpgradeResponse, waitForResponse } from "./upgrade-response.ts";
export { openChannels } from "./websocket-channels.ts";
export { completeHandshake, STREAM_MESSAGE_BYTES_MAX } from "./websocket-handshake.ts";
export { TUNNEL_PROTOCOL, tunnelThrough } from "./websocket-tunnel.ts";
