/** JSONPath of `-o jsonpath` and of the columns of custom resources. Long runs compare with kubectl. */
import {
  JsonPathError,
  parseJsonPath,
  parseRelaxedPath,
  renderTemplate,
} from "@sagong/api/json-path";
import type { Dice } from "../dice.ts";
import { mutate, nest } from "../mutate.ts";
import { compareWith } from "../programs.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const ITEMS = [
  { a: "x", b: 1, c: [1, 2, 3] },
  { a: "y", b: 2, c: [4] },
  { a: "<z>", b: 3, c: [], d: { a: true } },
];
const DOCUMENT = {
  a: { a: { a: "deep" } },
  apiVersion: "a/v1",
  b: 1.5,
  c: ITEMS,
  "d.e": "f",
  kind: "A",
  metadata: { name: "a" },
};
const WORDS = [..."{}[]().,:*@$?'\"\\ -".split(""), "..", "range ", "{end}", "==", "[*]"];
const NESTINGS = [
  ["[?(@", ")]"],
  ["[?($..*", ")]"],
  ["..*", ""],
  ["[0,0]", ""],
  ["..", ""],
] as const;
/** kubectl slices several lists only up to the first one whose slice is empty. */
const SLICE_OF_SEVERAL = /(?:[,*:?]|\.\.)[^{}]{0,200}\[(?:\*|-?\d?:)/;

export const target: Target = {
  makeCase(dice) {
    const isDeep = dice.oneIn(200);
    const text = isDeep ? deepTemplate(dice) : template(dice, 2);
    const mutated = mutate(dice, text, WORDS);
    return {
      input: mutated,
      isComparable: !isDeep && mutated.toString() === text,
      check(input) {
        tryParse(JsonPathError, () => parseRelaxedPath(input.toString()));
        const output = render(input.toString());
        const isForeign = /null|undefined|function/;
        if (isForeign.test(output ?? "") && !isForeign.test(input.toString()))
          throw new CheckFailure("prints a value that the document lacks", output);
        return output !== undefined;
      },
    };
  },
  comparedEvery: 700,
  compare: compareWith("kubectl", (input, run) => {
    const [text, files] = [input.toString(), { "a.json": JSON.stringify(DOCUMENT) }];
    const { isOk, output } = run(
      [
        "patch",
        "--local",
        "--filename=a.json",
        "--type=merge",
        "--patch={}",
        `--output=jsonpath=${text}`,
      ],
      files,
    );
    // kubectl reads a quoted star as a wildcard. We read it as a name.
    if (!isOk || text.includes("['*']")) return;
    // kubectl's wildcard also lists the bytes of a string. The document has no such numbers.
    if (text.includes(".*") && /\b\d{2,3}\b/.test(output)) return;
    const ours = render(text);
    if (ours === undefined)
      throw new CheckFailure("refuses a template that kubectl accepts", output);
    if (SLICE_OF_SEVERAL.test(text) && output.length < ours.length) return;
    // Go visits the fields of an object in random order.
    const sorted = (all: string): string =>
      /\.[*.]/.test(text) ? all.split("").toSorted().join("") : all;
    if (sorted(ours) !== sorted(output))
      expectSame("prints something else than kubectl", ours, output);
  }),
};

function render(text: string): string | undefined {
  return tryParse(JsonPathError, () => renderTemplate(parseJsonPath(text), DOCUMENT));
}

function template(dice: Dice, depth: number): string {
  const part = (): string =>
    dice.choose(
      () => `{${path(dice)}}`,
      () => `{${path(dice)}}`,
      () => dice.pick(["text", " ", '{"\\n"}', '{"a}b"}', "{'c'}"]),
      () => (depth > 0 ? `{range .c${subscript(dice)}}${template(dice, depth - 1)}{end}` : "{@}"),
    );
  return dice.list(1, 2, part).join("");
}

function deepTemplate(dice: Dice): string {
  return dice.oneIn(3)
    ? nest(dice, [dice.pick(["{range @}", "{range ..*}"]), "{end}"], "{.a}")
    : `{${nest(dice, dice.pick(NESTINGS), ".a")}}`;
}

function path(dice: Dice): string {
  const name = (): string =>
    dice.pick(
      dice.oneIn(8) ? ["d\\.e", "missing", "constructor", "length", "*"] : ["a", "b", "c", "d"],
    );
  const step = (): string =>
    dice.choose(
      () => `.${name()}`,
      () => `.c${subscript(dice)}`,
      () => dice.pick([`..${name()}`, `['${name()}']`, "['a','b']", "['a.a', 'b']", ".a"]),
    );
  return dice.pick(["", "", "", "$", "@"]) + dice.list(1, 3, step).join("");
}

function subscript(dice: Dice): string {
  const index = (): string => String(dice.below(6) - 2);
  const test = (): string =>
    `${dice.pick(["==", "!=", "<", "<=", ">", ">="])}${dice.pick(["2", '"y"', "'x'", "true", "@.b"])}`;
  return dice.choose(
    () => "[*]",
    () => `[${dice.list(1, 2, index).join(",")}]`,
    () => `[${dice.pick(["", index()])}:${dice.pick(["", index()])}${dice.pick(["", ":2"])}]`,
    () => `[?(@.${dice.pick(["a", "b", "d", "d.a"])}${dice.oneIn(4) ? "" : test()})]`,
  );
}
