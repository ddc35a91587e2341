/** Parses files with variables (`.env`, `env_file`): one variable per line, with quotes, comments and `export`. */
import { ImportError } from "../source/import-error.js";
import { type Inserted, interpolate, type Variables } from "./interpolate.js";

const BLANK = /[^\S\n]*(?:#[^\n]*)?(?:\n|$)/y;
const ENTRY =
  /[^\S\n]*(?:export[^\S\n]+)?([^\s=:#]+)[^\S\n]*(?:[=:][^\S\n]*("(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\[\s\S])*'|[^\n]*)[^\n]*|(?:#[^\n]*)?)(?:\n|$)/y;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

export interface DotenvOptions {
  readonly source: string;
  readonly around: Variables;
  /** Whether values are used literally, including quotes and dollar signs. */
  readonly isRaw?: boolean;
}

/** Values may refer to earlier variables and to those in `around`. A name that never has a value results in null. */
export function parseDotenv(
  file: string,
  { source, around, isRaw = false }: DotenvOptions,
): Readonly<Record<string, string | null>> {
  const text = file.replaceAll(/\r\n?/g, "\n").replace(/^\uFEFF/, "");
  const found = new Map<string, string | null>();
  // Without a prototype, `__proto__` is a name like any other.
  const variables: Record<string, string | undefined> = Object.assign(Object.create(null), around);
  const inserted = { characters: 0 };
  for (let at = 0, line = 1; at < text.length;) {
    BLANK.lastIndex = ENTRY.lastIndex = at;
    if (BLANK.test(text)) {
      at = BLANK.lastIndex;
      line++;
      continue;
    }
    const place = `${source}: line ${line}`;
    const [entry = "", name = "", raw] = ENTRY.exec(text) ?? [];
    if (name === "") throw new ImportError(`${place} is not of the form NAME=value`);
    at = ENTRY.lastIndex;
    line += entry.split("\n").length - 1;
    const value = isRaw || raw === undefined ? raw : valueOf(raw, variables, { place, inserted });
    found.set(name, value ?? found.get(name) ?? null);
    if (value !== undefined && !Object.hasOwn(around, name)) variables[name] = value;
  }
  return Object.fromEntries(found);
}

function valueOf(
  raw: string,
  variables: Variables,
  { place, inserted }: { readonly place: string; readonly inserted: Inserted },
): string {
  // Like Compose, treats missing variables as empty, without a warning.
  const context = { path: place, inserted, onMissing: () => {} };
  const [, quote, inner = ""] = /^(["'])([\s\S]*)\1$/.exec(raw) ?? [];
  if (quote === "'") return inner.replaceAll(String.raw`\'`, "'");
  if (quote === undefined) {
    return interpolate(raw.replace(/ #.*$/, "").trim(), variables, context);
  }
  const text = inner.replaceAll(/\\([\s\S])/g, (all, char: string) => {
    if (char === "$") return "$$";
    return ESCAPES[char] ?? (/["\\]/.test(char) ? char : all);
  });
  return interpolate(text, variables, context);
}
