import { describe, expect, it } from "vitest";
import { DescriptorProto, FieldDescriptorProto, FileDescriptorProto } from "../gen/descriptor.ts";
import { JsonMessages, type JsonObject } from "./json-messages.ts";
import { FieldType, MessageSchemas } from "./message-schemas.ts";

const REPEATED = 3;
const enumType = [
  {
    name: "Color",
    value: [
      { name: "RED", number: 0 },
      { name: "BLUE", number: 1 },
    ],
  },
];
const fields: readonly (readonly [
  name: string,
  type: number,
  more?: Partial<FieldDescriptorProto>,
])[] = [
  ["some_text", FieldType.string],
  ["some_bytes", FieldType.bytes],
  ["signed", FieldType.int64],
  ["unsigned", FieldType.uint64],
  ["small", FieldType.int32],
  ["count", FieldType.uint32],
  ["yes", FieldType.bool],
  ["share", FieldType.double],
  ["color", FieldType.enum, { typeName: ".t.All.Color" }],
  ["inner", FieldType.message, { typeName: ".t.All" }],
  ["many", FieldType.message, { typeName: ".t.All", label: REPEATED }],
  ["numbers", FieldType.int64, { label: REPEATED }],
];
const message = DescriptorProto.create({
  name: "All",
  enumType,
  field: fields.map(([name, type, more], i) =>
    FieldDescriptorProto.create({ name, type, number: i + 1, label: 1, ...more }),
  ),
});
const file = FileDescriptorProto.create({ package: "t", messageType: [message] });
const type = new JsonMessages(new MessageSchemas([file])).type(".t.All");
const roundTrip = (json: JsonObject) => type.decode(type.encode(json));

describe("JsonMessages", () => {
  it("round-trips each value in ProtoJSON format", () => {
    const json = {
      some_text: "a",
      some_bytes: "/+8=",
      signed: "-9223372036854775808",
      unsigned: "18446744073709551615",
      small: -1,
      count: 4_294_967_295,
      yes: true,
      share: 0.5,
      color: "BLUE",
      inner: { color: 7 },
      many: [{ yes: true }, {}],
      numbers: ["1", "2"],
    };
    expect(roundTrip(json)).toEqual(json);
  });

  it("accepts camelCase names, numbers for strings, both base64 alphabets, null and unknown fields", () => {
    expect(
      roundTrip({ someBytes: "_-8", signed: 5, color: 1, small: null, nobody: { a: 1 } }),
    ).toEqual({
      some_bytes: "/+8=",
      signed: "5",
      color: "BLUE",
    });
  });

  it("rejects an invalid value, and names the field and the value", () => {
    const refusal = (json: JsonObject) => () => type.encode(json);
    expect(refusal({ some_bytes: "a" })).toThrow('invalid value for bytes field some_bytes: "a"');
    expect(refusal({ signed: 1.5 })).toThrow("invalid value for int64 field signed: 1.5");
    expect(refusal({ small: 2 ** 31 })).toThrow("for int32 field small");
    expect(refusal({ color: "GREEN" })).toThrow('for enum field color: "GREEN"');
    expect(refusal({ many: {} })).toThrow("for message field many: {}");
    let deep: JsonObject = {};
    for (let i = 0; i < 200; i++) deep = { inner: deep };
    expect(refusal(deep)).toThrow("more than 100 deep");
    expect(roundTrip({ yes: true })).toEqual({ yes: true });
  });
});
