/**
 * Writes a value as YAML, with the habits of people and templates. A seed draws a few habits, so
 * that a difference points to its cause. Some habits break the specification, but not Go's parser.
 */
import { type Random, randomBelow, seededRandom } from "@sagong/base";
import { pick } from "../../../test/support/pick.ts";

export type LayoutValue = string | readonly LayoutValue[] | { readonly [key: string]: LayoutValue };

export const HABITS = [
  "repeated key",
  "repeated merge key",
  "alias",
  "space before colon",
  "explicit key",
  "wide dash",
  "value on the next line",
  "tab after colon",
  "spaces at the end",
  "comment line",
  "comment after value",
  "comment without space",
  "comment in brackets",
  "last comma",
  "no space after colon",
  "items on lines",
  "items with tabs",
  "last bracket at the key",
  "inner brackets at the key",
  "items at the margin",
  "folded text",
  "folded text at the margin",
  "block text",
  "escapes",
  "escaped apostrophe",
  "CRLF",
  "document marks",
  "no last newline",
] as const;
export type Habit = (typeof HABITS)[number];

export interface Layout {
  readonly text: string;
  /** The habits that show in the text. */
  readonly habits: readonly Habit[];
}

const TEXTS = ["web", "two words", "http://a.example/b#c", "it's here", "a: b, [c]", "é ü", "-v"];

/** Draws nested maps and lists of texts. */
export function drawValue(random: Random, depth = 3): LayoutValue {
  const items = (): LayoutValue[] =>
    Array.from({ length: 1 + randomBelow(random, 3) }, () => drawValue(random, depth - 1));
  if (randomBelow(random, 3) >= depth) return pick(random, TEXTS);
  if (pick(random, [true, false])) return items();
  return Object.fromEntries(items().map((item, at) => [`key${at}`, item]));
}

export function drawLayout(
  seed: number,
  make: (random: Random) => Record<string, LayoutValue>,
): Layout {
  const random = seededRandom(seed);
  const value = make(random);
  return new LayoutWriter(random).write(value);
}

class LayoutWriter {
  readonly #random: Random;
  readonly #habits: readonly Habit[];
  readonly #shown = new Set<Habit>();
  #anchors = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#habits = Array.from({ length: 4 }, () => pick(random, HABITS));
  }

  write(value: Record<string, LayoutValue>): Layout {
    let text = this.#blockMap(value, 0);
    if (this.#does("document marks")) text = `--- # start\n${text}...\n`;
    if (this.#does("no last newline")) text = text.slice(0, -1);
    if (this.#does("CRLF")) text = text.replaceAll("\n", "\r\n");
    return { text, habits: [...this.#shown] };
  }

  #does(habit: Habit): boolean {
    const does = this.#habits.includes(habit) && randomBelow(this.#random, 3) > 0;
    if (does) this.#shown.add(habit);
    return does;
  }

  #blockMap(map: object, column: number): string {
    const margin = " ".repeat(column);
    const lines = Object.entries(map).map(([key, value]: [string, LayoutValue], at) => {
      let before = "";
      if (this.#does("comment line")) before += `${pick(this.#random, ["", margin, "  "])}# note\n`;
      if (this.#does("repeated key")) before += `${margin}${key}: old\n`;
      if (at === 0 && this.#does("alias")) {
        const name = `a${this.#anchors++}`;
        before += `${margin}<<: [&${name} {${key}: old}, *${name}]\n`;
      }
      if (this.#does("repeated merge key")) before += `${margin}<<: {${key}: old}\n`.repeat(2);
      const colon = this.#does("space before colon") ? " :" : ":";
      const head = this.#does("explicit key") ? `? ${key}\n${margin}:` : key + colon;
      return `${before}${margin}${head}${this.#block(value, column, true)}`;
    });
    return lines.join("");
  }

  /** The text after a colon or a dash, up to the end of its last line. */
  #block(value: LayoutValue, column: number, isInMap: boolean): string {
    const inner = column + pick(this.#random, [1, 2, 2, 4]);
    if (typeof value === "string" && this.#does("block text"))
      return ` ${pick(this.#random, ["|-", ">-"])}${this.#lineEnd(true)}${" ".repeat(inner)}${value}\n`;
    if (typeof value === "string" || pick(this.#random, [true, false])) {
      let space = isInMap && this.#does("tab after colon") ? "\t" : " ";
      if (this.#does("value on the next line")) space = this.#lineEnd() + " ".repeat(inner);
      const text = this.#flow(value, column, 0);
      return space + text + this.#lineEnd(/["'\]}]$/.test(text));
    }
    if (Array.isArray(value)) {
      const at = isInMap ? pick(this.#random, [column, inner]) : inner;
      const items = value.map(
        (item: LayoutValue) => `${" ".repeat(at)}-${this.#block(item, at, false)}`,
      );
      return this.#lineEnd() + items.join("");
    }
    if (isInMap) return this.#lineEnd() + this.#blockMap(value, inner);
    const at = column + (this.#does("wide dash") ? 4 : 2);
    const text = this.#blockMap(value, at);
    return /^ *#/.test(text) ? `\n${text}` : text.slice(column + 1);
  }

  #flow(value: LayoutValue, column: number, level: number): string {
    if (typeof value === "string") return this.#text(value, column);
    const indent = (): string => {
      if (this.#does("items at the margin")) return " ".repeat(pick(this.#random, [0, column]));
      return this.#does("items with tabs") ? `${" ".repeat(column + 1)}\t` : " ".repeat(column + 2);
    };
    const hasLines = this.#habits.some((habit) => /items|bracket/.test(habit));
    const items = Object.entries(value).map(([key, item]) => {
      const comment = this.#does("comment in brackets") ? "\n# note" : "";
      const start = hasLines ? `${comment}\n${indent()}` : " ";
      const name = Array.isArray(value)
        ? ""
        : this.#does("no space after colon")
          ? `"${key}":`
          : `${key}: `;
      return start + name + this.#flow(item, column, level + 1);
    });
    const isAtKey = this.#does(
      level === 0 ? "last bracket at the key" : "inner brackets at the key",
    );
    const end = hasLines ? `\n${" ".repeat(isAtKey ? column : column + 1)}` : "";
    const text = items.join(",") + (this.#does("last comma") ? "," : "") + end;
    return Array.isArray(value) ? `[${text}]` : `{${text}}`;
  }

  #text(text: string, column: number): string {
    const isPlain = !text.includes(": ") && pick(this.#random, [true, false]);
    let written = isPlain
      ? text
      : pick(this.#random, [`"${text}"`, `'${text.replaceAll("'", "''")}'`]);
    if (text.includes("'") && this.#does("escaped apostrophe"))
      written = `"${text.replace("'", "\\'")}"`;
    else if (text.includes("e") && this.#does("escapes"))
      written = `"${text.replace("e", "\\x65")}"`;
    if (!text.includes(" ")) return written;
    if (!isPlain && this.#does("folded text at the margin")) return written.replace(" ", "\n");
    return this.#does("folded text")
      ? written.replace(" ", `\n${" ".repeat(column + 2)}`)
      : written;
  }

  #lineEnd(isClosed = false): string {
    if (isClosed && this.#does("comment without space")) return "# note\n";
    if (this.#does("comment after value")) return " # note\n";
    return this.#does("spaces at the end") ? `${pick(this.#random, ["  ", "\t"])}\n` : "\n";
  }
}
