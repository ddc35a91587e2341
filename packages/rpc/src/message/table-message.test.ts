import * as fc from "fast-check";
import protobuf from "protobufjs";
import { describe, expect, it } from "vitest";
import type { MessageType } from "./message-type.ts";
import { tableMessage } from "./table-message.ts";

interface Tree {
  readonly name: string;
  readonly data: Uint8Array;
  readonly open: boolean;
  readonly size: number;
  readonly ports: readonly number[];
  readonly words: readonly string[];
  readonly first: Tree | undefined;
  readonly limit: number | undefined;
  readonly choice:
    | { readonly kind: "flag"; readonly value: boolean }
    | { readonly kind: "count"; readonly value: number }
    | undefined;
  readonly others: readonly Tree[];
}

const Tree: MessageType<Tree> = tableMessage<Tree>("test.Tree", () => ({
  name: [1, "string"],
  data: [2, "bytes"],
  open: [3, "bool"],
  size: [4, "int64"],
  ports: [5, "int32", "repeated"],
  words: [6, "string", "repeated"],
  first: [7, Tree],
  limit: [10, "uint32", "optional"],
  choice: { flag: [11, "bool"], count: [12, "uint32"] },
  others: [1000, Tree, "repeated"],
}));

const Reference = protobuf
  .parse(
    `syntax = "proto3";
     message Tree {
       string name = 1; bytes data = 2; bool open = 3; int64 size = 4; repeated int32 ports = 5;
       repeated string words = 6; Tree first = 7; repeated Tree others = 1000;
     }`,
  )
  .root.lookupType("Tree");

const leaves = fc
  .record(
    {
      name: fc.string({ minLength: 1 }),
      data: fc.uint8Array({ minLength: 1 }),
      open: fc.constant(true),
      size: fc.maxSafeInteger().filter((size) => size !== 0),
      ports: fc.array(fc.integer()),
      words: fc.array(fc.string()),
    },
    { requiredKeys: [] },
  )
  .map((fields) => ({ given: fields, full: Tree.create(fields) }));

describe("tableMessage()", () => {
  it("writes the bytes that protobufjs writes, and reads them again", async () => {
    await fc.assert(
      fc.property(leaves, leaves, fc.array(leaves), (root, first, others) => {
        const tree = { ...root.full, first: first.full, others: others.map(({ full }) => full) };
        const given = { ...root.given, first: first.given, others: others.map((o) => o.given) };
        const bytes = Uint8Array.from(Reference.encode(given).finish());
        expect(Uint8Array.from(Tree.encode(tree))).toEqual(bytes);
        expect(Tree.decode(bytes)).toEqual(tree);
      }),
    );
  });

  it("writes no field that has its default", () => {
    expect(Tree.encode(Tree.create({ data: new Uint8Array(0) }))).toHaveLength(0);
  });

  it("writes a zero that is optional, or selected in a oneof", () => {
    const tree = Tree.create({ limit: 0, choice: { kind: "count", value: 0 } });
    expect([...Tree.encode(tree)]).toEqual([80, 0, 96, 0]);
    expect(Tree.decode(Tree.encode(tree))).toEqual(tree);
  });

  it("reads repeated numbers both packed and one by one", () => {
    expect(Tree.decode(Uint8Array.of(40, 1, 42, 2, 2, 3, 40, 4)).ports).toEqual([1, 2, 3, 4]);
  });

  it("skips a field with an unknown number or another wire type", () => {
    expect(Tree.decode(Uint8Array.of(72, 1, 8, 1, 34, 1, 1))).toEqual(Tree.create());
  });
});
