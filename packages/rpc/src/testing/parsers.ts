/** The parsers that `npm run fuzz` tests, with their writers. */
export { ClientConnection } from "../http2/connection/client-connection.ts";
export { FieldBlockAssembler } from "../http2/connection/field-block.ts";
export { DEFAULT_LIMITS } from "../http2/connection/limits.ts";
export { ServerConnection } from "../http2/connection/server-connection.ts";
export { FrameParser } from "../http2/frames/frame-parser.ts";
export { CLIENT_PREFACE } from "../http2/frames/frame.ts";
export { MessageReader } from "../http2/grpc/message-reader.ts";
export type { HeaderField } from "../http2/hpack/header-field.ts";
export { HpackDecoder } from "../http2/hpack/hpack-decoder.ts";
export { HpackEncoder } from "../http2/hpack/hpack-encoder.ts";
export { HpackError } from "../http2/hpack/hpack-error.ts";
export { inflate } from "../http2/inflate.ts";
