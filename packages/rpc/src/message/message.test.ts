import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MessageDecodeError } from "./decode-error.ts";
import { messageType } from "./define-message.ts";
import type { MessageType } from "./message-type.ts";
import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

interface Node {
  readonly number: number;
  readonly id: bigint;
  readonly bytes: Uint8Array;
  readonly child: Node | undefined;
}

const Node: MessageType<Node> = messageType("test.Node", {
  create: (fields = {}) => ({
    number: fields.number ?? 0,
    id: fields.id ?? 0n,
    bytes: fields.bytes ?? new Uint8Array(0),
    child: fields.child,
  }),
  write(message: Node, writer: Writer): void {
    writer.uint32(8);
    writer.int64(message.number);
    writer.uint32(16);
    writer.int64Big(message.id);
    writer.uint32(26);
    writer.bytes(message.bytes);
    if (message.child) {
      writer.uint32(34);
      writer.message(Node, message.child);
    }
  },
  read(reader: Reader, end: number): Node {
    let [number, id, bytes] = [0, 0n, new Uint8Array(0) as Uint8Array];
    let child: Node | undefined;
    while (reader.position < end) {
      const tag = reader.tag();
      if (tag === 8) number = reader.int64();
      else if (tag === 16) id = reader.int64Big();
      else if (tag === 26) bytes = reader.bytes();
      else if (tag === 34) child = reader.message(Node);
      else reader.skip(tag);
    }
    return { number, id, bytes, child };
  },
});

const node = fc.letrec<{ node: Node; leaf: Node }>((tie) => ({
  node: fc.record({
    number: fc.maxSafeInteger(),
    id: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    bytes: fc.uint8Array({ maxLength: 20_000 }).map((bytes) => Uint8Array.from(bytes)),
    child: fc.option(tie("node"), { nil: undefined, maxDepth: 4 }),
  }),
  leaf: fc.constant(Node.create()),
})).node;

/** Returns the class of the error that `action` throws, or undefined if it throws none. */
function errorClassOf(action: () => void): unknown {
  try {
    action();
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.constructor : error;
  }
}

describe("messageType()", () => {
  it("decode() inverts encode() for any nesting and lengths", async () => {
    await fc.assert(
      fc.property(node, (message) => {
        expect(Node.decode(Node.encode(message))).toEqual(message);
      }),
      { numRuns: 50 },
    );
  });

  it("decode() accepts or rejects arbitrary bytes without hanging or crashing", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect([undefined, MessageDecodeError]).toContain(errorClassOf(() => Node.decode(bytes)));
      }),
    );
  });

  it("decode() names the message and the offset of a fault", () => {
    expect(() => Node.decode(Uint8Array.of(26, 5, 1))).toThrow(
      "Cannot decode test.Node: a field of 5 bytes, but only 1 are left at offset 2 of 3",
    );
    expect(() => Node.decode(new Uint8Array(11).fill(0xff))).toThrow("more than ten bytes");
  });

  it("decode() rejects nesting that would overflow the stack", () => {
    let message = Node.create();
    for (let i = 0; i < 101; i++) message = Node.create({ child: message });
    expect(() => Node.decode(Node.encode(message))).toThrow("nested more than 100 deep");
  });

  it("64-bit numbers beyond 2^53 keep their order", () => {
    const max = Node.decode(Node.encode(Node.create({ number: 2 ** 63 })));
    expect(max.number).toBeGreaterThan(2 ** 62);
  });
});
