/**
 * A protobuf message type as a value. Generated modules export these values, and all other code is
 * generic over them.
 */
import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

export interface MessageType<T> {
  /** Full protobuf name, such as `etcdserverpb.RangeRequest`. */
  readonly name: string;
  /** Creates a message with the given `fields`. All other fields get their proto3 defaults. */
  readonly create: (fields?: Partial<T>) => T;
  readonly encode: (message: T) => Uint8Array;
  /**
   * Decodes a message. Throws `MessageDecodeError` with the message's name and the offset if
   * `bytes` are malformed. Fields of type bytes are views of `bytes`: copy data that you keep for
   * long.
   */
  readonly decode: (bytes: Uint8Array) => T;
  /** Writes the fields into an enclosing message, without a length. */
  readonly write: (message: T, writer: Writer) => void;
  /** Reads fields up to `end`. */
  readonly read: (reader: Reader, end: number) => T;
}
