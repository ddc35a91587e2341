/** Generates texts with variables, and files with variables, in usual and in odd spellings. Pure. */
import type { Dice } from "../fuzz/dice.ts";

/** There are only a few names, so that files and fields often use the same variable. */
export const NAMES = ["A", "B", "C", "D", "DB_PASSWORD"] as const;

const WORDS = [
  "a",
  "b c",
  "7",
  "é",
  "x=y",
  "#",
  " #n",
  "a:b",
  "/p",
  "-",
  "{}",
  '{"k":1}',
  "{{.X}}",
  "}",
];
const OPERATORS = [":-", ":-", "-", ":+", "+"];

/** A text in which Compose substitutes variables. */
export function template(dice: Dice, depth = 0): string {
  const inner = (): string => (depth < 2 ? template(dice, depth + 1) : "z");
  const part = (): string =>
    dice.choose(
      () => dice.pick(WORDS),
      () => dice.pick(WORDS),
      () => dice.pick([`$${dice.pick(NAMES)} `, `\${${dice.pick(NAMES)}}`]),
      () => dice.pick(["$$", "$$A", "$${B}", "$ ", "$(c)", "${COMPOSE_PROJECT_NAME}"]),
      () => `\${${dice.pick(NAMES)}${dice.oneIn(150) ? ":?" : dice.pick(OPERATORS)}${inner()}}`,
    );
  return dice.list(0, 2, part).join("");
}

/** The lines of a `.env` or an `env_file`. */
export function envLines(dice: Dice): readonly string[] {
  return dice.list(0, 5, () => {
    const name = dice.oneIn(15) ? dice.pick(["a.b", "x-y", "n[0]", "9Z"]) : dice.pick(NAMES);
    if (dice.oneIn(8)) return dice.pick(["", "# it's a comment", "  ", name, "=====", "\t# A=1"]);
    if (dice.oneIn(400)) return dice.pick(["two words", 'A="open', "A/B=1", 'B="x",']);
    const start = dice.pick(["", "", "", "export ", "  "]);
    const equals = dice.pick(["=", "=", "=", " = ", ": "]);
    return `${start}${name}${equals}${envValue(dice)}${dice.pick(["", "", "", " ", " # note", "\t"])}`;
  });
}

function envValue(dice: Dice): string {
  const escape = dice.pick(["", "", "\\n", "\\t", "\\\\ ", "\\$A", '\\"', "\\q", "\\0101", "\n2"]);
  return dice.choose(
    () => template(dice),
    () => dice.pick(["1", "#a1", "", "a\\nb", "it's", "C:\\dir"]),
    () => `"${template(dice).replaceAll('"', '\\"')}${escape}"`,
    () => `'${template(dice)}${dice.pick([escape, "\\'"])}'`,
  );
}

/** Returns the text as a YAML scalar, in one of the styles that preserve it. */
export function randomlyQuote(dice: Dice, text: string): string {
  if (/^[a-z/][\w/=.-]*$/i.test(text) && dice.oneIn(2)) return text;
  return text.includes("\n") || dice.oneIn(2)
    ? JSON.stringify(text)
    : `'${text.replaceAll("'", "''")}'`;
}

/** A command line, as a text. */
export function commandLine(dice: Dice): string {
  const usual = [
    "run",
    "-x",
    "--a=b",
    "'p q'",
    '"r \\"s\\""',
    "t\\ u",
    '""',
    "$$HOME",
    "${N:-v w}",
    "é",
  ];
  const odd = [
    "a\\tb",
    '"c\\nd \\q"',
    "&&",
    "2>&1",
    "; e",
    "| f",
    "`g h`",
    "$$(i j)",
    "#k",
    "\n",
    "'\\'",
  ];
  return dice.list(0, 4, () => dice.pick(dice.oneIn(5) ? odd : usual)).join(" ");
}
