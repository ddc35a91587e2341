// Messages and methods as data. Pure, so that state machines can use generated messages
export { MessageDecodeError } from "./decode-error.ts";
export { EncodedMessage, encodeMessage } from "./encoded-message.ts";
export { messageType } from "./define-message.ts";
export type { MessageType } from "./message-type.ts";
export type { MethodDescriptor } from "./method.ts";
// For generated code, and for codecs that are driven by a table
export { tableMessage } from "./table-message.ts";
export { Reader } from "./reader.ts";
export { Writer } from "./writer.ts";
