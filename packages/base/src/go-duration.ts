/** Go's durations, as used in flags (`time.ParseDuration`). */
const UNIT_NS: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3, // U+00B5, the micro sign
  μs: 1e3, // U+03BC, the Greek letter
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};

/** Milliseconds of `1h2m`, `1.5s`, `300ms`, …; undefined if `text` is not a duration. */
export function parseDurationMs(text: string): number | undefined {
  const [, sign = "", amounts = ""] = /^([+-]?)(.+)$/.exec(text) ?? [];
  if (amounts === "0") return 0;
  const part = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h)/y;
  let totalNs = 0;
  while (part.lastIndex < amounts.length) {
    const [, amount = "", unit = ""] = part.exec(amounts) ?? [];
    if (unit === "") return undefined;
    totalNs += Number(amount) * (UNIT_NS[unit] ?? Number.NaN);
  }
  if (amounts === "") return undefined;
  return (sign === "-" ? -totalNs : totalNs) / 1e6;
}

const DAY_MS = 86_400_000;

/** Like `parseDurationMs`, but also accepts days, which Go does not have: `1d`, `1d12h`, `90m`. */
export function parsePeriodMs(text: string): number | undefined {
  const [, days, rest = ""] = /^(?:(\d+)d)?(.*)$/.exec(text) ?? [];
  const restMs = rest === "" && days !== undefined ? 0 : parseDurationMs(rest);
  return restMs === undefined ? undefined : Number(days ?? 0) * DAY_MS + restMs;
}
