/** Creates a `MessageType` from generated functions. */
import { MessageDecodeError } from "./decode-error.ts";
import type { MessageType } from "./message-type.ts";
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

export function messageType<T>(
  name: string,
  functions: Pick<MessageType<T>, "create" | "write" | "read">,
): MessageType<T> {
  const { create, write, read } = functions;
  return {
    name,
    create,
    write,
    read,
    encode(message: T): Uint8Array {
      const writer = new Writer();
      try {
        write(message, writer);
      } catch (error) {
        writer.abandon();
        throw error;
      }
      return writer.finish();
    },
    decode(bytes: Uint8Array): T {
      const reader = new Reader(bytes);
      try {
        return read(reader, bytes.length);
      } catch (error) {
        if (!(error instanceof MessageDecodeError)) throw error;
        throw new MessageDecodeError(
          `Cannot decode ${name}: ${error.message} at offset ${reader.position} of ${bytes.length}`,
          { cause: error },
        );
      }
    },
  };
}
