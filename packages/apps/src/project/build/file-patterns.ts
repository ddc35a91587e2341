/**
 * Patterns in `.dockerignore` syntax, which `ignore` and `include` use too. A pattern that matches
 * a folder also matches everything below it. Later patterns have priority, and `!` excludes paths
 * from the match. Pure.
 */
export class FilePatterns {
  readonly #rules: readonly Rule[];

  constructor(patterns: readonly string[]) {
    this.#rules = patterns.map((pattern) => {
      const isException = pattern.startsWith("!");
      const parts = splitPattern(isException ? pattern.slice(1) : pattern);
      const [start = ""] = parts.join("/").split(/[*?[\\]/, 1);
      return { matches: patternToRegExp(parts), start, isException };
    });
  }

  get isEmpty(): boolean {
    return this.#rules.length === 0;
  }

  /** `path` is relative, with slashes. */
  matches(path: string): boolean {
    const last = this.#rules.findLast((rule) => rule.matches.test(path));
    return last !== undefined && !last.isException;
  }

  /** Whether the patterns match everything below the folder. */
  matchesWholeFolder(folder: string): boolean {
    const below = `${folder}/`;
    const canMatchBelow = ({ start }: Rule): boolean =>
      start.startsWith(below) || below.startsWith(start);
    const last = this.#rules.findLast(
      (rule) => rule.matches.test(folder) || (rule.isException && canMatchBelow(rule)),
    );
    return last !== undefined && !last.isException;
  }
}

/** Splits the text of a `.dockerignore` file. */
export function patternLines(text: string): readonly string[] {
  return text
    .split(/\r\n?|\n/)
    .filter((line) => !line.startsWith("#"))
    .map((line) => line.trim())
    .filter((line) => line !== "");
}

interface Rule {
  readonly matches: RegExp;
  /** The beginning of the pattern, up to its first wildcard. */
  readonly start: string;
  readonly isException: boolean;
}

function splitPattern(pattern: string): readonly string[] {
  const parts: string[] = [];
  for (const part of pattern.trim().split("/")) {
    if (part === ".." && parts.length > 0) parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return parts;
}

function patternToRegExp(parts: readonly string[]): RegExp {
  const text = parts.map((part) => (part === "**" ? "**" : segmentToRegExp(part))).join("/");
  const whole = text
    .replaceAll(/(?:\*\*\/)+/g, "(?:.*/)?")
    .replace(/\/\*\*$/, "/.*")
    .replace(/^\*\*$/, ".*");
  // A pattern without parts, such as "/", matches nothing.
  return parts.length === 0 ? /(?!)/ : new RegExp(`^${whole}(?:/.*)?$`, "s");
}

/**
 * Converts the pattern for one file name. Supports `*`, `?`, sets such as `[a-z]`, and backslash
 * escapes.
 */
function segmentToRegExp(part: string): string {
  return part.replaceAll(
    /\*+|\?|\[\^?[^\]]+\]|\\(.)|[\s\S]/g,
    (found: string, escaped?: string) => {
      if (found.startsWith("*")) return found === "*" ? "[^/]*" : ".*";
      if (found === "?") return "[^/]";
      if (found.length > 2) return found.replaceAll("\\", "\\\\");
      return (escaped ?? found).replace(/[$()*+.?[\\\]^{|}]/, String.raw`\$&`);
    },
  );
}
