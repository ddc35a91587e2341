/**
 * Parses Kubernetes' quantities (`500m`, `2Gi`, `1e3`) exactly, as a whole number of nano-units.
 * Only for comparison, addition and validation; objects keep their original text.
 */
import { BoundedMap } from "@sagong/base";
import { MAX_QUANTITY_CHARACTERS } from "../limits.ts";

const SUFFIXES: Readonly<Record<string, bigint>> = {
  n: 1n,
  u: 1_000n,
  m: 1_000_000n,
  "": 1_000_000_000n,
  k: 10n ** 12n,
  M: 10n ** 15n,
  G: 10n ** 18n,
  T: 10n ** 21n,
  P: 10n ** 24n,
  E: 10n ** 27n,
  Ki: (10n ** 9n) << 10n,
  Mi: (10n ** 9n) << 20n,
  Gi: (10n ** 9n) << 30n,
  Ti: (10n ** 9n) << 40n,
  Pi: (10n ** 9n) << 50n,
  Ei: (10n ** 9n) << 60n,
};

const FORM = /^([+-]?)(\d+)?(?:\.(\d*))?(?:([numkMGTPE]|[KMGTPE]i)|[eE]([+-]?\d{1,3}))?$/;
export const QUANTITY_ERROR =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

const PARSED_MAX = 1_000;
/** Recent results. A write parses each quantity several times, and most pods use the same few. */
const parsed = new BoundedMap<string, bigint>(PARSED_MAX);
/** In V8, a longer text may be a slice that keeps a whole request body alive. */
const PARSED_CHARACTERS_MAX = 12;

/** The amount in nano-units, rounded up. Undefined if the text is not a quantity. */
export function parseQuantity(text: string): bigint | undefined {
  const known = parsed.get(text);
  if (known !== undefined) return known;
  const amount = computeAmount(text);
  if (amount !== undefined && text.length <= PARSED_CHARACTERS_MAX) parsed.set(text, amount);
  return amount;
}

function computeAmount(text: string): bigint | undefined {
  const match = text.length > MAX_QUANTITY_CHARACTERS ? null : FORM.exec(text);
  if (!match) return undefined;
  const [, sign, whole, fraction = "", suffix = "", exponent] = match;
  if (whole === undefined && fraction === "") return undefined;
  const digits = BigInt(`${whole ?? ""}${fraction}`);
  let scaled = digits * (SUFFIXES[suffix] ?? 0n);
  let down = fraction.length;
  if (exponent !== undefined) {
    const power = Number(exponent);
    if (power >= 0) scaled *= 10n ** BigInt(power);
    else down += -power;
  }
  const divisor = 10n ** BigInt(down);
  const value = (scaled + divisor - 1n) / divisor;
  return sign === "-" ? -value : value;
}

/** The amount in thousandths, the unit for CPU. 0 if the text is missing or invalid. */
export function toMilliUnits(text: string | undefined): number {
  return Number(((text === undefined ? undefined : parseQuantity(text)) ?? 0n) / 1_000_000n);
}

/** The amount in whole units (bytes, pods), rounded up. 0 if the text is missing or invalid. */
export function toWholeUnits(text: string | undefined): number {
  const nano = (text === undefined ? undefined : parseQuantity(text)) ?? 0n;
  return Number((nano + 999_999_999n) / 1_000_000_000n);
}
