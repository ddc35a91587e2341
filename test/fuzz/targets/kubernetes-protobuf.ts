/** The protobuf codec of Kubernetes' objects. protobufjs reads the same bytes, with types from our schema. */
import { ApiError } from "@sagong/api";
import {
  decodeProtobuf,
  encodeMessage,
  envelopeHeader,
  layoutOf,
  type MessageLayout,
  readJson,
  shortName,
  writeJson,
} from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { isListType, type TypeRef } from "@sagong/api/schema";
import protobuf from "protobufjs";
import type { Dice } from "../dice.ts";
import { mutate } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";
import { mutateMessage } from "../wire-format.ts";

const schema = loadSchema();
const KINDS = Object.entries(schema.facts.types).flatMap(([typeName, facts]) => {
  const gvk = facts.gvk?.[0];
  if (!gvk || !layoutOf(schema, typeName)?.numbers.has("metadata")) return [];
  return [{ typeName, apiVersion: gvk.slice(0, 2).filter(Boolean).join("/"), kind: gvk[2] }];
});

/** Values of the types that are not objects in JSON. */
const SCALARS: Readonly<Record<string, readonly unknown[]>> = {
  string: ["a", "é漢😀", "constructor"],
  "string:byte": ["AP8=", "YWJj"],
  boolean: [true, false],
  integer: [0, 1, -1],
  "integer:int32": [0, 300, -(2 ** 31)],
  "integer:int64": [0, -1, 2 ** 40, 2n ** 63n - 1n],
  "number:double": [0, 1.5],
  Quantity: ["1", "100Mi"],
  IntOrString: [0, -1, "50%"],
  Time: ["1969-12-31T23:59:59Z", "2030-01-02T03:04:05Z"],
  MicroTime: ["2030-01-02T03:04:05.000006Z"],
  FieldsV1: [{ "f:a": {} }],
  JSON: [1, "a", [{ b: true }]],
  RawExtension: [{ a: 2n ** 60n }],
  JSONSchemaPropsOrArray: [{ type: "a" }, [{ type: "b" }]],
  JSONSchemaPropsOrBool: [{ type: "a" }, true, false],
  JSONSchemaPropsOrStringArray: [{ type: "a" }, ["b"]],
};

export const target: Target = {
  makeCase(dice) {
    const type = dice.pick(KINDS);
    const object = randomValue(dice, type.typeName, 6) as object; // A kind is a message.
    const valid = Buffer.from(encodeMessage(schema, type.typeName, object));
    const body = (bytes: Uint8Array): Buffer =>
      Buffer.concat([envelopeHeader(type, bytes.length), bytes]);
    const decode = (bytes: Uint8Array): object | undefined =>
      tryParse(ApiError, () => decodeProtobuf(schema, body(bytes)).value);
    return {
      input: dice.oneIn(5) ? valid : mutateMessage(dice, valid),
      check(input, damage) {
        tryParse(ApiError, () => decodeProtobuf(schema, mutate(damage, body(input))));
        const ours = decode(input);
        if (input.equals(valid))
          expectSame("does not read what it wrote", ours, {
            ...object,
            apiVersion: type.apiVersion,
            kind: type.kind,
          });
        if (!ours) return false;
        const again = decode(encodeMessage(schema, type.typeName, ours));
        if (!again) throw new CheckFailure("cannot read what it wrote", writeJson(ours));
        expectSame("reads a value that JSON cannot hold", readJson(writeJson(ours)), ours);
        const other = nestedOnlyType(type.typeName);
        if (!tryParse(Error, () => other.decode(input)))
          throw new CheckFailure("accepts a message that protobufjs refuses", type.kind);
        return true;
      },
    };
  },
};

function randomValue(dice: Dice, type: TypeRef, depth: number): unknown {
  if (typeof type !== "string") {
    if (isListType(type)) return dice.list(1, 2, () => randomValue(dice, type[0], depth));
    return Object.fromEntries(
      dice.list(1, 2, () => [
        dice.pick(["a", "", "toString"]),
        randomValue(dice, type["*"], depth),
      ]),
    );
  }
  const scalars = SCALARS[shortName(type)];
  if (scalars) return dice.pick(scalars);
  const fields = Object.entries(schema.typeOf(type)?.fields ?? {}).filter(
    ([, { proto }]) => proto !== undefined,
  );
  const chosen = fields.filter(() => depth > 0 && dice.below(fields.length + 1) < 3);
  return Object.fromEntries(
    chosen.map(([name, field]) => [name, randomValue(dice, field.type, depth - 1)]),
  );
}

const root = new protobuf.Root();
const otherTypes = new Map<MessageLayout | undefined, protobuf.Type>();

/**
 * Builds a protobufjs type that has only the nested messages. The type skips all other fields, but
 * checks their lengths.
 */
function nestedOnlyType(from: string | MessageLayout): protobuf.Type {
  const layout = typeof from === "string" ? layoutOf(schema, from) : from;
  const known = otherTypes.get(layout);
  if (known) return known;
  const type = new protobuf.Type(`Type${otherTypes.size}`);
  otherTypes.set(layout, type);
  root.add(type);
  const add = (number: number, inner: string | MessageLayout): void =>
    void type.add(
      new protobuf.Field(`field${number}`, number, nestedOnlyType(inner).name, "repeated"),
    );
  for (const [number, inner] of layout?.dissolved ?? []) add(number, inner);
  for (const [number, { facts }] of layout?.byNumber ?? []) {
    const item = isListType(facts.type) ? facts.type[0] : facts.type;
    // Entries of maps are messages, too.
    if (typeof item !== "string") add(number, "");
    else if (item.includes(".")) add(number, item);
  }
  return type;
}
