/**
 * JSON parsing in the API server and its clients. Results are compared with `JSON.parse`, and the
 * fast path is compared with the slow path.
 */
import {
  compactJson,
  duplicateFields,
  JsonParser,
  JsonSyntaxError,
  parseJson,
  readJson,
  writeJson,
} from "@sagong/api/codec";
import { limitJsonDepth } from "@sagong/base";
import { splitJsonStream } from "@sagong/client/objects";
import { jsonText } from "../json-texts.ts";
import { mutate, nest } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const WORDS = [
  ...'{}[],:"\\ .e-+0\n\u2028\ufeff'.split(""),
  "\\u",
  "null",
  "1234567890123456789",
  '"a":1,',
];
const NESTINGS = [
  ["[", "]"],
  ['{"a":', "}"],
  ['{"a":1,"a":[1.0,', "]}"],
] as const;
/** Valid JSON that we refuse on purpose. */
const OWN_RULES = /max depth|__proto__|cannot unmarshal number/;

export const target: Target = {
  makeCase(dice) {
    const text = jsonText(dice, 3);
    const valid = dice.oneIn(200) ? nest(dice, dice.pick(NESTINGS), text) : text;
    return { input: mutate(dice, valid, WORDS), check: (input) => check(input.toString()) };
  },
};

function check(text: string): boolean {
  const theirs = tryParse(SyntaxError, () => ({
    value: JSON.parse(limitJsonDepth(text)) as unknown,
  }));
  const [fast, slow] = [
    parseOrErrorMessage(() => parseJson(text)),
    parseOrErrorMessage(() => new JsonParser(text).parseDocument()),
  ];
  const read = tryParse(SyntaxError, () => ({ value: readJson(limitJsonDepth(text)) }));
  expectSame(
    "loses text of a stream",
    splitJsonStream(text)
      .map((part) => part.text)
      .join("")
      .trim(),
    text.trim(),
  );
  if (typeof fast === "string" || typeof slow === "string") {
    expectSame("refuses on one of its paths", typeof fast, typeof slow);
    if (theirs && !OWN_RULES.test(slow as string))
      throw new CheckFailure("refuses valid JSON", slow);
    return false;
  }
  if (!theirs) throw new CheckFailure("accepts invalid JSON", fast.value);
  expectSame(
    "reads another value than JSON.parse",
    formatAsDoubles(fast.value),
    formatAsDoubles(theirs.value),
  );
  const written = writeJson(fast.value);
  expectSame(
    "reads other values on its paths",
    [writeJson(slow.value), writeJson(read?.value)],
    [written, written],
  );
  expectSame("misses whole floats on its fast path", fast.wholeFloats, slow.wholeFloats);
  expectSame("misses duplicates on its fast path", duplicateFields(fast), duplicateFields(slow));
  expectSame(
    "does not write what it read",
    formatAsDoubles(parseJson(written).value),
    formatAsDoubles(fast.value),
  );
  const compact = compactJson(fast.value);
  expectSame("does not read what it wrote", compactJson(readJson(compact)), compact);
  return true;
}

/** Returns the message if the text is refused. */
function parseOrErrorMessage<T>(parse: () => T): T | string {
  try {
    return parse();
  } catch (error) {
    if (error instanceof JsonSyntaxError) return error.message;
    throw error;
  }
}

/** Formats the value with all numbers as doubles. Unlike JSON, the text keeps infinite numbers. */
function formatAsDoubles(value: unknown): string {
  return JSON.stringify(value, (_key, item: unknown) =>
    typeof item === "bigint" || typeof item === "number" ? `number ${Number(item)}` : item,
  );
}
