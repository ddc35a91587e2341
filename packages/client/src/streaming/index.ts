/** Many streams over one connection: WebSocket channels and SPDY. */
export { type AcceptedSocket, acceptWebsocket } from "./accept-websocket.js";
export {
  COMMAND_HEADERS,
  COMMAND_STREAMS,
  isWanted,
  requestCommandStreams,
  type RequestedStreams,
} from "./command-streams.js";
export { causeOf, openForwardedPort, PORT_FORWARD_HEADERS } from "./forwarded-port.js";
export { SessionKeepalive } from "./session-watch.js";
export {
  dataFrame,
  FrameReader,
  goawayFrame,
  openFrame,
  pingFrame,
  replyFrame,
  resetFrame,
} from "./spdy/frame.js";
export { HeaderReader, type Headers, HeaderWriter } from "./spdy/header-block.js";
export { HEADER_DICTIONARY } from "./spdy/header-dictionary.js";
export { SpdyConnection, SpdyStream } from "./spdy/spdy-connection.js";
export { SpdyError } from "./spdy/spdy-error.js";
export { type UpgradeResponse, waitForResponse } from "./upgrade-response.js";
export { openChannels } from "./websocket-channels.js";
export { completeHandshake, STREAM_MESSAGE_BYTES_MAX } from "./websocket-handshake.js";
export { TUNNEL_PROTOCOL, tunnelThrough } from "./websocket-tunnel.js";
