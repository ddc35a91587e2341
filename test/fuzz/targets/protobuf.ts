/**
 * The generated codecs of the store. protobufjs writes the messages, and both implementations read
 * them.
 */
import { join } from "node:path";
import { hasCode } from "@sagong/base";
import { authMessages, kvMessages, rpcMessages, storeMessages } from "@sagong/kv/parsers";
import { raftMessages } from "@sagong/raft/parsers";
import { MessageDecodeError, type MessageType } from "@sagong/rpc/message";
import protobuf from "protobufjs";
import { repositoryRoot } from "../../support/repository-root.ts";
import type { Dice } from "../dice.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";
import { mutateMessage, split } from "../wire-format.ts";

const INTEGERS = ["0", "1", "127", "128", "2147483647", "4294967296", "9007199254740991", "-1"];

const root = new protobuf.Root();
root.resolvePath = (_origin, file) => join(repositoryRoot(), "proto", file);
root.loadSync(["etcdserverpb/rpc.proto", "sagong/raft.proto", "sagong/store.proto"]).resolveAll();

const TYPES = [authMessages, kvMessages, rpcMessages, storeMessages, raftMessages]
  .flatMap((module): unknown[] => Object.values(module))
  .filter(
    (one): one is MessageType<unknown> =>
      typeof one === "object" && one !== null && "decode" in one,
  );

export const target: Target = {
  makeCase(dice) {
    const type = dice.pick(TYPES);
    const other = root.lookupType(type.name);
    const valid = Buffer.from(other.encode(other.fromObject(message(dice, other, 4))).finish());
    const theirs = (bytes: Uint8Array): unknown => toPlainMessage(other, other.decode(bytes));
    return {
      input: dice.oneIn(5) ? valid : mutateMessage(dice, valid),
      check(input) {
        const ours = tryParse(MessageDecodeError, () => type.decode(input));
        if (!ours && input.equals(valid))
          throw new CheckFailure("refuses a valid message", type.name);
        if (!ours) return false;
        const written = Buffer.from(type.encode(ours));
        expectSame(
          "does not read what it wrote",
          Buffer.from(type.encode(type.decode(written))),
          written,
        );
        const expected = readUnlessRefused(() => theirs(input));
        if (expected === "not UTF-8" || repeatsMessage(other, input)) return true;
        if (expected === undefined)
          throw new CheckFailure("accepts a message that protobufjs refuses", type.name, ours);
        expectSame(
          "reads another message than protobufjs",
          [type.name, theirs(written)],
          [type.name, expected],
        );
        return true;
      },
    };
  },
};

/** Like etcd, we accept strings that are not UTF-8. protobufjs does not. */
function readUnlessRefused(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return hasCode(error, "ERR_ENCODING_INVALID_ENCODED_DATA") ? "not UTF-8" : undefined;
  }
}

/**
 * Whether a non-repeated nested message occurs twice. We keep the last one, but protobufjs merges
 * them.
 */
function repeatsMessage(type: protobuf.Type, bytes: Uint8Array): boolean {
  const seen = new Set<number>();
  return split(bytes).some(({ tag, content }) => {
    const field = type.fieldsById[tag >>> 3];
    if (!content || !(field?.resolvedType instanceof protobuf.Type)) return false;
    const isAgain = seen.has(tag) && !field.repeated;
    seen.add(tag);
    return isAgain || repeatsMessage(field.resolvedType, content);
  });
}

function message(dice: Dice, type: protobuf.Type, depth: number): Record<string, unknown> {
  const chosen = new Map(type.oneofsArray.map((one) => [one, dice.pick(one.fieldsArray)]));
  const fields = type.fieldsArray.filter((one) =>
    one.partOf ? chosen.get(one.partOf) === one : !dice.oneIn(3),
  );
  const value = ({ resolvedType, type: name }: protobuf.Field): unknown => {
    if (resolvedType instanceof protobuf.Type)
      return depth > 0 ? message(dice, resolvedType, depth - 1) : {};
    if (resolvedType) return dice.pick(Object.values(resolvedType.values));
    if (name === "string") return dice.pick(["", "a", "é漢😀", "\ufeff", "x".repeat(200)]);
    if (name === "bytes") return dice.bytes(dice.size(400));
    if (name === "bool") return dice.oneIn(2);
    return dice.pick(name === "int64" ? INTEGERS : INTEGERS.slice(0, name === "uint64" ? -1 : 5));
  };
  return Object.fromEntries(
    fields.map((one) => [one.name, one.repeated ? dice.list(0, 3, () => value(one)) : value(one)]),
  );
}

/** The message with all defaults. Most of our 64-bit fields are doubles, so these are rounded. */
function toPlainMessage(type: protobuf.Type, decoded: protobuf.Message): unknown {
  return type.toObject(decoded, { defaults: true, longs: Number, bytes: String });
}
