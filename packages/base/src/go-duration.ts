/** Go's durations, as used in flags (`time.ParseDuration`). */
const UNIT_NS: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1_000n,
  µs: 1_000n, // U+00B5, the micro sign
  μs: 1_000n, // U+03BC, the Greek letter
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
};

/** Nanoseconds of `1h2m`, `-1.5s`, `300ms`, …; undefined if `text` is not a duration. */
export function parseDurationNs(text: string): bigint | undefined {
  const [, sign = "", amounts = ""] = /^([+-]?)(.+)$/.exec(text) ?? [];
  if (amounts === "0") return 0n;
  const part = /(\d*)(?:\.(\d*))?(ns|us|µs|μs|ms|s|m|h)/y;
  let total = 0n;
  do {
    const [, whole = "", fraction = "", unit = ""] = part.exec(amounts) ?? [];
    const scale = UNIT_NS[unit];
    if (scale === undefined || whole + fraction === "") return undefined;
    total += (BigInt(whole + fraction) * scale) / 10n ** BigInt(fraction.length);
  } while (part.lastIndex < amounts.length);
  return sign === "-" ? -total : total;
}

export function parseDurationMs(text: string): number | undefined {
  const totalNs = parseDurationNs(text);
  return totalNs === undefined ? undefined : Number(totalNs) / 1e6;
}

const DAY_MS = 86_400_000;

/** Like `parseDurationMs`, but also accepts days, which Go does not have: `1d`, `1d12h`, `90m`. */
export function parsePeriodMs(text: string): number | undefined {
  const [, days, rest = ""] = /^(?:(\d+)d)?(.*)$/.exec(text) ?? [];
  const restMs = rest === "" && days !== undefined ? 0 : parseDurationMs(rest);
  return restMs === undefined ? undefined : Number(days ?? 0) * DAY_MS + restMs;
}
