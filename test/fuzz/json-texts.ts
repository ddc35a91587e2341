/** JSON texts with the numbers, keys and escapes that parsers get wrong. */
import type { Dice } from "./dice.ts";

const NUMBERS =
  "0 -0 1 -1 1.5 1.0 1e3 1E+2 0.1e1 1e-7 1e999 9007199254740993 -9223372036854775808 9223372036854775808 0.12345678901234567".split(
    " ",
  );
const STRINGS =
  String.raw`a||é漢😀|\n\t\"\\\/|\u0041\ud83d\ude00|\ud800|<&>|a:1|[1234567890123456]`.split("|");
const KEYS = String.raw`a a b c 1 \u0061 toJSON constructor a.b __proto__`.split(" ");

export function jsonText(dice: Dice, depth: number): string {
  const space = (): string => dice.pick(["", "", "", " ", "\n\t"]);
  const item = (): string => space() + jsonText(dice, depth - 1) + space();
  const key = (): string => dice.pick(dice.oneIn(4) ? KEYS : KEYS.slice(0, 4));
  if (depth > 0 && !dice.oneIn(4)) {
    return dice.oneIn(2)
      ? `[${dice.list(0, 4, item).join(",")}]`
      : `{${dice.list(0, 4, () => `"${key()}"${space()}:${item()}`).join(",")}}`;
  }
  return dice.choose(
    () => dice.pick(["true", "false", "null"]),
    () => (dice.oneIn(2) ? dice.pick(NUMBERS) : String(dice.below(100))),
    () => `"${dice.pick(STRINGS)}"`,
  );
}
