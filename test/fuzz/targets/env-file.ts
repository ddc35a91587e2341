/** Files with variables (`.env`, `env_file`). Long runs compare with `docker-compose config`. */
import { ImportError, parseDotenv } from "@sagong/compose";
import type { Dice } from "../dice.ts";
import { mutate, nest } from "../mutate.ts";
import { compareWith } from "../programs.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const NAMES = ["A", "B", "C", "a.b", "constructor", "__proto__"];
const WORDS = [..."\"'\\$#={}: \t\n\r".split(""), "export ", "${", ":-", "\ufeff", "$A"];
/**
 * Compose limits neither nesting nor growth: 40 lines of `A=$A$A` use all memory of the machine.
 * With this many dollar signs, a file stays small and within our 20 levels.
 */
const COMPARED_DOLLARS_MAX = 20;
const COMPOSE = "services: { a: { image: a, env_file: [vars] } }";
/** Limit on the total size of all values: `factor` times the file's size, plus `characters`. */
const GROWTH = { factor: 100, characters: 64 * 1024 * 1024 };

export const target: Target = {
  makeCase(dice) {
    const literal = dice
      .list(0, 6, () => dice.pick([...WORDS, "a", "é"]))
      .join("")
      .replaceAll("\r", "");
    const quoted = `LAST="${literal.replaceAll(/["\\$]/g, "\\$&")}"\n`;
    const valid = Buffer.from(
      dice.list(0, 4, () => `${line(dice)}${dice.pick(["\n", "\n", "\r\n"])}`).join("") + quoted,
    );
    const mutated = mutate(dice, valid, WORDS);
    return {
      input: mutated,
      isComparable: mutated.equals(valid),
      check(input) {
        const values = read(input);
        tryParse(ImportError, () =>
          parseDotenv(input.toString(), { source: "vars", around: {}, isRaw: true }),
        );
        if (!values) return false;
        if (input.equals(valid))
          expectSame("does not read a quoted value", values["LAST"], literal);
        const size = Object.values(values).reduce((sum, value) => sum + value.length, 0);
        if (size > GROWTH.factor * input.length + GROWTH.characters)
          throw new CheckFailure("grows without limit", size);
        return true;
      },
    };
  },
  comparedEvery: 300,
  compare: compareWith("docker-compose", (input, run) => {
    if (input.toString().split("$").length - 1 > COMPARED_DOLLARS_MAX) return;
    const ours = read(input);
    const { isOk, output } = run(["--project-name=a", "config", "--format=json"], {
      "compose.yaml": COMPOSE,
      vars: input,
    });
    if (!isOk) return;
    const { services } = JSON.parse(output) as {
      services: { a: { environment?: Record<string, string | null> } };
    }; // Compose's format.
    // Compose writes each dollar sign twice, and leaves out names without a value.
    const theirs = Object.entries(services.a.environment ?? {}).map(
      ([name, value]) => [name.replaceAll("$$", "$"), value?.replaceAll("$$", "$")] as const,
    );
    if (!ours) throw new CheckFailure("refuses a file that Compose accepts", theirs);
    const set = (all: readonly (readonly [string, unknown])[]): unknown =>
      new Map(all.filter(([, value]) => typeof value === "string"));
    expectSame("reads other values than Compose", set(Object.entries(ours)), set(theirs));
  }),
};

function read(input: Buffer): Readonly<Record<string, string>> | undefined {
  return tryParse(ImportError, () => parseDotenv(input.toString(), { source: "vars", around: {} }));
}

function line(dice: Dice): string {
  const name = (): string => dice.pick(dice.oneIn(8) ? NAMES : NAMES.slice(0, 3));
  const part = (): string =>
    dice.choose(
      () => dice.pick(["a", "b c", "1", "é", "#", " #", "\\n", "\\t", "\\\\a", "$$", "=", "{}"]),
      () => dice.pick([`$${name()}`, `\${${name()}}`]),
      () => `\${${name()}${dice.pick([":-", "-", ":+", "+"])}${dice.oneIn(3) ? part() : "x"}}`,
    );
  if (dice.oneIn(300))
    return dice.oneIn(2)
      ? `A=${nest(dice, ["${A:-", "}"], "x")}`
      : `A=x${nest(dice, ["\nA=$A$A", ""], "")}`;
  if (dice.oneIn(6)) return dice.pick(["", "# comment", " ", name()]);
  const quote = dice.pick(["", "", '"', "'"]);
  const start = `${dice.pick(["", "", "export ", " "])}${name()}${dice.pick(["=", "=", " = ", ": "])}`;
  return `${start}${quote}${dice.list(0, 3, part).join("")}${quote}${dice.pick(["", "", " ", " # comment"])}`;
}
