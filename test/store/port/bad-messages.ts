/**
 * Requests that no real client sends: fields with extreme values, wrong wire types, wrong lengths,
 * endless nesting, truncated messages, and random bytes.
 */
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import { type DescribedMessage, type DescribedPort, messageNamed } from "./described-methods.ts";

/** Values of FieldDescriptorProto.Type for types that are not encoded as a varint. */
const [DOUBLE, STRING, MESSAGE, BYTES] = [1, 9, 11, 12];
const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;
/** Maximum depth of nested messages, except for intentional endless nesting. */
const DEPTH_MAX = 3;
const FIELDS_MAX = 6;
/** More levels than decoders and the stack allow. */
const ENDLESS_DEPTH = 5_000;

type Field = DescribedMessage["field"][number];

const NUMBERS: Arbitrary<Uint8Array> = fc
  .constantFrom(
    0n,
    1n,
    2n,
    3n,
    99n,
    2n ** 31n,
    2n ** 53n,
    2n ** 63n - 1n,
    2n ** 63n,
    2n ** 64n - 1n,
  )
  .map(varint);
const TEXTS: Arbitrary<Uint8Array> = fc.oneof(
  fc.constantFrom("", "\0", "k", "kk", "http://", "-1", "../..", "k".repeat(70_000)).map(utf8),
  fc.uint8Array({ maxLength: 12 }),
);

/** Generates encoded messages. `name` begins with a dot, as in descriptors. */
export function badMessages(
  type: DescribedMessage,
  messages: DescribedPort["messages"],
): Arbitrary<Uint8Array> {
  const message = fieldsOf(type, messages, DEPTH_MAX);
  const part = fc.double({ min: 0, max: 1, noNaN: true });
  return fc.oneof(
    { weight: 6, arbitrary: message },
    {
      weight: 2,
      arbitrary: fc
        .tuple(message, part)
        .map(([bytes, share]) => bytes.subarray(0, Math.floor(share * bytes.length))),
    },
    { weight: 1, arbitrary: fc.uint8Array({ maxLength: 64 }) },
    {
      weight: 1,
      arbitrary: fc
        .constantFrom(1, ...type.field.map(({ number }) => number))
        .map(deeplyNestedField),
    },
  );
}

function fieldsOf(
  type: DescribedMessage,
  messages: DescribedPort["messages"],
  depth: number,
): Arbitrary<Uint8Array> {
  if (type.field.length === 0) return fc.uint8Array({ maxLength: 4 });
  const fields = type.field.map((field) => fieldOf(field, messages, depth));
  return fc.array(fc.oneof(...fields), { maxLength: FIELDS_MAX }).map(concatBytes);
}

function fieldOf(
  field: Field,
  messages: DescribedPort["messages"],
  depth: number,
): Arbitrary<Uint8Array> {
  const { number, type, typeName } = field;
  const withTag = (wire: number) => (value: Uint8Array) =>
    concatBytes([varint(BigInt((number << 3) | wire)), value]);
  const wrong = fc.constantFrom(
    ...[0, 1, 2, 3, 4, 5, 6, 7].map((wire) => withTag(wire)(utf8("1234567"))),
  );
  const lying = fc
    .constantFrom(2n ** 31n, 2n ** 32n - 1n, 2n ** 63n)
    .map((length) => withTag(WIRE.bytes)(varint(length)));
  let right: Arbitrary<Uint8Array> = NUMBERS.map(withTag(WIRE.varint));
  if (type === DOUBLE)
    right = fc.uint8Array({ minLength: 8, maxLength: 8 }).map(withTag(WIRE.fixed64));
  if (type === STRING || type === BYTES) right = TEXTS.map(withLength).map(withTag(WIRE.bytes));
  if (type === MESSAGE && depth > 0) {
    right = fieldsOf(messageNamed(messages, typeName), messages, depth - 1)
      .map(withLength)
      .map(withTag(WIRE.bytes));
  }
  return fc.oneof(
    { weight: 20, arbitrary: right },
    { weight: 1, arbitrary: wrong },
    { weight: 1, arbitrary: lying },
  );
}

/** Nests a field in itself many times. */
function deeplyNestedField(number: number): Uint8Array {
  const tag = varint(BigInt((number << 3) | WIRE.bytes));
  const heads: Uint8Array[] = [];
  let length = 0;
  while (heads.length < ENDLESS_DEPTH) {
    const head = Uint8Array.of(...tag, ...varint(BigInt(length)));
    heads.push(head);
    length += head.length;
  }
  return concatBytes(heads.toReversed());
}

function withLength(bytes: Uint8Array): Uint8Array {
  return concatBytes([varint(BigInt(bytes.length)), bytes]);
}

function varint(value: bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Uint8Array.of(...bytes, Number(rest));
}

function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat(parts);
}

function utf8(text: string): Uint8Array {
  return Buffer.from(text);
}
