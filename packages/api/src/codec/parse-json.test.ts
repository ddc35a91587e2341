import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readJson } from "./json.ts";
import { MAX_DEPTH_LEVELS, MAX_OBJECT_VALUES } from "../limits.ts";
import { JsonSyntaxError } from "./json-parser.ts";
import { duplicateFields, parseJson } from "./parse-json.ts";

describe("parseJson()", () => {
  it("rejects an object with too many whole numbers written as floats", () => {
    const text = `[${"1.0,".repeat(MAX_OBJECT_VALUES)}1.0]`;
    expect(() => parseJson(text)).toThrow("exceeds the limit of 100000 values");
  });

  it.each(["1e999", "-1e999", "9".repeat(400)])(
    "refuses a number that no double can hold",
    (text) => {
      expect(() => parseJson(`{"a":${text}}`)).toThrow(`cannot unmarshal number ${text} into`);
    },
  );

  it("matches readJson() and records no duplicates if every key is unique", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const text = JSON.stringify(value);
        if (text.includes("__proto__")) return;
        const parsed = parseJson(text);
        expect(parsed.value).toEqual(readJson(text));
        expect(parsed.occurrences.size).toBe(0);
      }),
    );
  });

  it("parses a value the same way with or without a duplicate key beside it", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const text = JSON.stringify(value);
        if (text.includes("__proto__")) return;
        const parsed = parseJson(`{"a":1,"a":2,"value":${text}}`);
        expect(parsed.value).toEqual({ a: 2, value: readJson(text) });
        expect(parsed.occurrences.size).toBe(1);
      }),
    );
  });

  it("accepts exactly what JSON.parse accepts", async () => {
    const outcome = (parse: (text: string) => unknown, text: string): unknown => {
      try {
        return { value: parse(text) };
      } catch {
        return "refused";
      }
    };
    const noise = fc.array(fc.constantFrom(...Array.from('{}[]",:\\u0123e+-.truefalsn \n\tä')));
    await fc.assert(
      fc.property(noise, (characters) => {
        const text = characters.join("");
        expect(outcome((one) => parseJson(one).value, text)).toEqual(outcome(JSON.parse, text));
      }),
      { numRuns: 2_000 },
    );
  });

  it("keeps every occurrence of a repeated key, in the order of the text", () => {
    const { value, occurrences } = parseJson('{"x":{"a":1,"b":2,"a":3}}');
    expect(value).toEqual({ x: { a: 3, b: 2 } });
    expect([...occurrences.values()]).toEqual([
      [
        ["a", 1],
        ["b", 2],
        ["a", 3],
      ],
    ]);
  });

  it("records the paths of whole numbers that are written as floats", () => {
    const text =
      '{"a":[1,{"b":1.0}],"c":{"d e":1.5e1},"f":0.5,"g":1.05,"h":"2.0","i":-0,"j":15e-1}';
    const { value, wholeFloats } = parseJson(text);
    expect(value).toEqual(JSON.parse(text));
    expect([...wholeFloats]).toEqual([
      ["a[1].b", "1.0"],
      ["c.d e", "1.5e1"],
    ]);
  });

  it("records a float that rounds to a whole number", () => {
    expect([...parseJson("[740999007125474.99]").wholeFloats.values()]).toEqual([
      "740999007125474.99",
    ]);
  });

  it("treats two spellings of a key as duplicates", () => {
    expect(parseJson('{"a":1,"\\u0061":2}').occurrences.size).toBe(1);
  });

  it.each([
    ["", "unexpected end of JSON input"],
    ['{"a":', "unexpected end of JSON input"],
    ["hello", "invalid character 'h' looking for beginning of value"],
    ["{a:1}", "invalid character 'a' looking for beginning of object key string"],
    ['{"a" 1}', "invalid character '1' after object key"],
    ['{"a":1 "b":2}', "invalid character '\"' after object key:value pair"],
    ["[1 2]", "invalid character '2' after array element"],
    ["{} x", "invalid character 'x' after top-level value"],
    ["tru3", "invalid character '3' in literal true (expecting 'e')"],
    ['"a\nb"', "invalid character '\\n' in string literal"],
    ['"\\q"', "invalid character 'q' in string escape code"],
    ['"\\u00g0"', "invalid character 'g' in \\u hexadecimal character escape"],
    ["1.x", "invalid character 'x' after decimal point in numeric literal"],
    ["01", "invalid character '1' after top-level value"],
    ['{"__proto__":{"a":1}}', 'the key "__proto__" is not accepted'],
    ['{"a":1,"a":2,"\\u005f_proto__":{}}', 'the key "__proto__" is not accepted'],
  ])("rejects %s with Go's message", (text, message) => {
    expect(() => parseJson(text)).toThrow(new JsonSyntaxError(message));
  });

  it("rejects nesting above the limit, and accepts nesting at the limit", () => {
    const nestedArrays = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
    expect(parseJson(nestedArrays(MAX_DEPTH_LEVELS)).value).toBeInstanceOf(Array);
    expect(() => parseJson(nestedArrays(MAX_DEPTH_LEVELS + 1))).toThrow("exceeded max depth");
    expect(() => parseJson("[".repeat(3_000_000))).toThrow("exceeded max depth");
  });
});

describe("duplicateFields()", () => {
  it("lists the path of each duplicate in order", () => {
    const text = '{"spec":{"paused":true,"paused":false,"list":[{"a":1},{"b":1,"b":2}]},"spec":{}}';
    expect(duplicateFields(parseJson(text))).toEqual([
      'duplicate field "spec.paused"',
      'duplicate field "spec.list[1].b"',
      'duplicate field "spec"',
    ]);
  });
});
