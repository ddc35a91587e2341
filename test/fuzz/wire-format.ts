/** Damages protobuf messages by their structure, with correct lengths around the damage. */
import { MessageDecodeError, Reader, Writer } from "@sagong/rpc/message";
import type { Dice } from "./dice.ts";
import { mutate } from "./mutate.ts";
import { tryParse } from "./target.ts";

export interface Field {
  readonly tag: number;
  /** All bytes of the field, with its tag. */
  readonly bytes: Uint8Array;
  /** The bytes after the length, if the field has one. */
  readonly content: Uint8Array | undefined;
}

/** Changes one field at any depth: repeats or removes it, changes its tag, or damages its bytes. */
export function mutateMessage(dice: Dice, message: Uint8Array): Buffer {
  const fields = tryParse(MessageDecodeError, () => split(message)) ?? [];
  if (fields.length === 0 || dice.oneIn(6)) return mutate(dice, message);
  const at = dice.below(fields.length);
  const { tag, bytes, content } = fields[at] as Field; // In range.
  const changed =
    content && !dice.oneIn(4)
      ? lengthDelimitedField(tag, mutateMessage(dice, content))
      : dice.choose<Uint8Array>(
          () => Buffer.concat([bytes, bytes]),
          () => Buffer.alloc(0),
          // The length is one byte too small, so the last inner field runs past the end.
          () =>
            content
              ? Buffer.concat([
                  lengthDelimitedField(tag, content.subarray(0, -1)),
                  content.subarray(-1),
                ])
              : bytes,
          () =>
            Buffer.concat([Buffer.of((bytes[0] ?? 0) ^ (1 << dice.below(7))), bytes.subarray(1)]),
          () => Buffer.concat([bytes, lengthDelimitedField(tag | 2, dice.bytes(dice.below(3)))]),
          () =>
            dice.oneIn(20)
              ? deeplyNestedField(tag, dice.pick([99, 101, 2_000]))
              : lengthDelimitedField(tag, Buffer.alloc(0)),
        );
  return Buffer.concat(fields.map((field, index) => (index === at ? changed : field.bytes)));
}

/** The fields of a message. Throws `MessageDecodeError`. */
export function split(message: Uint8Array): Field[] {
  const fields: Field[] = [];
  for (const reader = new Reader(message); reader.remaining > 0;) {
    const [start, tag] = [reader.position, reader.tag()];
    const content = (tag & 7) === 2 ? reader.bytes() : undefined;
    if (!content) reader.skip(tag);
    fields.push({ tag, content, bytes: message.subarray(start, reader.position) });
  }
  return fields;
}

function lengthDelimitedField(tag: number, content: Uint8Array): Uint8Array {
  const writer = new Writer();
  writer.uint32(tag);
  writer.bytes(content);
  return writer.finish();
}

function deeplyNestedField(tag: number, depth: number): Uint8Array {
  let bytes: Uint8Array = Buffer.alloc(0);
  for (let level = 0; level < depth; level++) bytes = lengthDelimitedField(tag, bytes);
  return bytes;
}
