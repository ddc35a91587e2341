/** `"%s has %d".format([name, count])` (cel-go, ext/formatting_v2.go). */
import { compareText, encodeUtf8 } from "@sagong/base";
import { typeOf } from "../language/type-of.ts";
import { CelError, isList, MapValue, Uint, type Value } from "../language/values.ts";
import { formatPlainDouble } from "../standard/format-double.ts";
import type { FormatStyle } from "./format-styles.ts";
import { MAX_LENGTH, TOO_LONG } from "./text-limit.ts";

const CLAUSE = /%(?:%|(?:\.(\d+))?([^]?))/g;
const MAX_PRECISION = 100;

export function formatText(style: FormatStyle): (format: string, args: readonly Value[]) => Value {
  return (format, args) => {
    let [next, length] = [0, 0];
    let error: CelError | undefined;
    const text = format.replaceAll(CLAUSE, (clause, digits: string | undefined, verb = "") => {
      if (clause === "%%" || error || length > MAX_LENGTH) return "%";
      const place = { index: next, precision: Number(digits ?? 6), style };
      const made = clauseText(verb, args[next++], place);
      if (typeof made !== "string") error = made;
      else length += made.length;
      return typeof made === "string" ? made : "";
    });
    return error ?? (length > MAX_LENGTH ? TOO_LONG : text);
  };
}

interface ClauseContext {
  readonly index: number;
  readonly precision: number;
  readonly style: FormatStyle;
}

function clauseText(
  verb: string,
  value: Value | undefined,
  place: ClauseContext,
): CelError | string {
  const give = VERBS[verb];
  if (!give) {
    const why =
      verb === "" ? "unexpected end of string" : `unrecognized formatting clause "${verb}"`;
    return new CelError(`could not parse formatting clause: ${why}`);
  }
  if (value === undefined) return new CelError(`index ${place.index} out of range`);
  if (place.precision > MAX_PRECISION)
    return new CelError(`precision ${place.precision} exceeds the limit of ${MAX_PRECISION}`);
  const [text, wanted] = give(value, place);
  if (text !== undefined) return text;
  const type = typeOf(value).name;
  return new CelError(`error during formatting: ${wanted}, was given ${type}`);
}

type FormatResult = readonly [text: string | undefined, wanted: string];

const VERBS: Readonly<Record<string, (value: Value, place: ClauseContext) => FormatResult>> = {
  s: (value, { style }) => [
    plainText(value, style),
    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
  ],
  d: (value) => [
    integerText(value, 10) ?? (typeof value === "number" ? formatPlainDouble(value) : undefined),
    "decimal clause can only be used on numbers",
  ],
  f: (value, { precision, style }) => [
    numberText(value, (number) => style.fixed(number, precision)),
    "fixed-point clause can only be used on numbers",
  ],
  e: (value, { precision, style }) => [
    numberText(value, (number) => style.scientific(number, precision)),
    "scientific clause can only be used on numbers",
  ],
  b: (value) => [
    typeof value === "boolean" ? String(Number(value)) : integerText(value, 2),
    "only ints, uints, and bools can be formatted as binary",
  ],
  o: (value) => [integerText(value, 8), "octal clause can only be used on ints and uints"],
  x: (value) => [hexText(value), "only ints, uints, bytes, and strings can be formatted as hex"],
  X: (value) => [
    hexText(value)?.toUpperCase(),
    "only ints, uints, bytes, and strings can be formatted as hex",
  ],
};

function integerText(value: Value, radix: number): string | undefined {
  if (typeof value === "bigint") return value.toString(radix);
  return value instanceof Uint ? value.value.toString(radix) : undefined;
}

function hexText(value: Value): string | undefined {
  if (typeof value === "string") return encodeUtf8(value).toHex();
  return value instanceof Uint8Array ? value.toHex() : integerText(value, 16);
}

function numberText(value: Value, ofDouble: (value: number) => string): string | undefined {
  if (typeof value === "number") return ofDouble(value);
  if (value === "NaN" || value === "Infinity" || value === "-Infinity")
    return ofDouble(Number(value));
  const whole = integerText(value, 10);
  return whole && ofDouble(Number(whole));
}

/**
 * Cache of item texts. A list can contain one value a million times, but its text is built only
 * once.
 */
type ItemTexts = Map<Value, string>;

function plainText(value: Value, style: FormatStyle): string | undefined {
  return isCollection(value) ? collectionText(value, style, new Map()) : style.scalar(value);
}

function isCollection(value: Value): value is readonly Value[] | MapValue {
  return isList(value) || value instanceof MapValue;
}

/**
 * Concatenates with `+`, because `join()` would copy the inner text at each level. Stops when the
 * text exceeds the limit.
 */
function collectionText(
  value: readonly Value[] | MapValue,
  style: FormatStyle,
  texts: ItemTexts,
): string | undefined {
  const entries = isList(value)
    ? value.map((item) => ["", item] as const)
    : entriesOf(value, style);
  let text = "";
  for (const [i, [label, item]] of entries.entries()) {
    const part =
      texts.get(item) ??
      (isCollection(item) ? collectionText(item, style, texts) : style.item(item));
    if (part === undefined) return undefined;
    if (item !== 0) texts.set(item, part); // A Map does not tell 0 from -0.
    text += (i === 0 ? "" : ", ") + label + part;
    if (text.length > MAX_LENGTH) break;
  }
  return isList(value) ? `[${text}]` : `{${text}}`;
}

function entriesOf(map: MapValue, style: FormatStyle): (readonly [label: string, item: Value])[] {
  return Array.from(map.keys(), (key) => [style.item(key) ?? "", map.get(key) ?? null] as const)
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([name, item]) => [name + style.colon, item]);
}
