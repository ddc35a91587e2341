/** The parsers that `npm run fuzz` tests, with their writers. */
export { ClientConnection } from "../http2/connection/client-connection.js";
export type { ClientEvent, ServerEvent } from "../http2/connection/connection-event.js";
export { FieldBlockAssembler } from "../http2/connection/field-block.js";
export { DEFAULT_LIMITS } from "../http2/connection/limits.js";
export { ServerConnection } from "../http2/connection/server-connection.js";
export { FrameParser } from "../http2/frames/frame-parser.js";
export { CLIENT_PREFACE } from "../http2/frames/frame.js";
export { MessageReader } from "../http2/grpc/message-reader.js";
export type { HeaderField } from "../http2/hpack/header-field.js";
export { HpackDecoder } from "../http2/hpack/hpack-decoder.js";
export { HpackEncoder } from "../http2/hpack/hpack-encoder.js";
export { HpackError } from "../http2/hpack/hpack-error.js";
export { inflate } from "../http2/inflate.js";
