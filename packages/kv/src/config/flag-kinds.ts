/**
 * The types of values that the flags of `sagong store` accept. Each type parses the text of a flag
 * or its environment variable, and explains invalid values. A type that only one flag uses is
 * defined beside that flag.
 */
import { parseDurationMs, parseGoBoolean } from "@sagong/base";
import { isBindable, type ParseResult, parseStoreUrls, type StoreUrl } from "./store-url.ts";

export interface FlagKind<Value> {
  parse(text: string): ParseResult<Value>;
  /** The flag needs no value: `--name` alone means true. */
  readonly isSwitch?: true;
  /** In a configuration file, a number means nanoseconds. */
  readonly isDuration?: true;
}

export const TEXT: FlagKind<string> = {
  parse: (value) => ({ ok: true, value }),
};

/** A path or another optional text. Undefined if the text is empty. */
export const OPTIONAL_TEXT: FlagKind<string | undefined> = {
  parse: (text) => ({ ok: true, value: text === "" ? undefined : text }),
};

export const NAMES: FlagKind<readonly string[]> = {
  parse: (text) => ({
    ok: true,
    value: text
      .split(",")
      .map((one) => one.trim())
      .filter((one) => one !== ""),
  }),
};

export const SWITCH: FlagKind<boolean> = {
  isSwitch: true,
  parse(text) {
    const value = parseGoBoolean(text);
    if (value !== undefined) return { ok: true, value };
    return { ok: false, error: "parse error, expected true or false" };
  },
};

export const INTEGER: FlagKind<number> = {
  parse(text) {
    const value = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
    if (Number.isSafeInteger(value)) return { ok: true, value };
    if (!Number.isNaN(value)) return { ok: false, error: "value out of range" };
    return { ok: false, error: "parse error, expected a whole number" };
  },
};

/** An integer that is not negative. */
export const NATURAL: FlagKind<number> = {
  parse: (text) =>
    text.startsWith("-")
      ? { ok: false, error: "parse error, expected 0 or more" }
      : INTEGER.parse(text),
};

/** A duration in Go's format (`1h30m`, `500ms`, `1.5s`), in whole milliseconds. 0 needs no unit. */
export const DURATION: FlagKind<number> = durationKind(Math.round);

/** Keeps fractions of a millisecond, so that a threshold such as `1us` does not become 0. */
export const EXACT_DURATION: FlagKind<number> = durationKind((ms) => ms);

function durationKind(round: (ms: number) => number): FlagKind<number> {
  return {
    isDuration: true,
    parse(text) {
      const value = parseDurationMs(text);
      if (value !== undefined && value >= 0) return { ok: true, value: round(value) };
      return { ok: false, error: "parse error, expected a duration such as 500ms, 10s or 1h30m" };
    },
  };
}

export const URLS: FlagKind<readonly StoreUrl[]> = { parse: parseStoreUrls };

/** URLs to listen on. */
export const BIND_URLS: FlagKind<readonly StoreUrl[]> = {
  parse(text) {
    const urls = parseStoreUrls(text);
    const named = urls.ok ? urls.value.find((url) => !isBindable(url)) : undefined;
    if (!named) return urls;
    return { ok: false, error: `expected IP in URL for binding (${named.text})` };
  },
};

export const OPTIONAL_BIND_URLS: FlagKind<readonly StoreUrl[]> = {
  parse: (text) => (text === "" ? { ok: true, value: [] } : BIND_URLS.parse(text)),
};

export function oneOf<Choice extends string>(choices: readonly Choice[]): FlagKind<Choice> {
  return {
    parse(text) {
      const value = choices.find((choice) => choice === text);
      if (value !== undefined) return { ok: true, value };
      return { ok: false, error: `invalid value, expected one of ${choices.join(", ")}` };
    },
  };
}

/** A flag for an unsupported feature. It only accepts the value that disables the feature. */
export function unsupportedFlag(accepted: string, why: string): FlagKind<string> {
  return {
    parse: (text) => (text === accepted ? { ok: true, value: text } : { ok: false, error: why }),
  };
}
