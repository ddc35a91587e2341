/** Accessors and arithmetic for times and durations. */
import { declareFunction, declareMethod, type Overload } from "../language/functions.ts";
import { CelError, type Duration, type Timestamp, type Value } from "../language/values.ts";
import { checkedInt } from "./integers.ts";
import { toDuration, localDate, SECOND, toTimestamp } from "./times.ts";

const DAY_MS = 86_400_000;

const PARTS: Readonly<Record<string, (date: Date) => number>> = {
  getFullYear: (date) => date.getUTCFullYear(),
  getMonth: (date) => date.getUTCMonth(),
  getDayOfYear: (date) => {
    const first = new Date(date);
    first.setUTCMonth(0, 1);
    return Math.round((date.getTime() - first.getTime()) / DAY_MS);
  },
  getDate: (date) => date.getUTCDate(),
  getDayOfMonth: (date) => date.getUTCDate() - 1,
  getDayOfWeek: (date) => date.getUTCDay(),
  getHours: (date) => date.getUTCHours(),
  getMinutes: (date) => date.getUTCMinutes(),
  getSeconds: (date) => date.getUTCSeconds(),
  getMilliseconds: (date) => date.getUTCMilliseconds(),
};

const AMOUNTS: Readonly<Record<string, (nanos: bigint) => bigint>> = {
  getHours: (nanos) => nanos / (3_600n * SECOND),
  getMinutes: (nanos) => nanos / (60n * SECOND),
  getSeconds: (nanos) => nanos / SECOND,
  getMilliseconds: (nanos) => nanos / 1_000_000n,
};

export const TIME_FUNCTIONS: readonly Overload[] = [
  ...Object.entries(PARTS).flatMap(([name, part]) => {
    const inZone = (time: Timestamp, zone = "UTC"): Value => {
      const date = localDate(time, zone);
      return date instanceof CelError ? date : BigInt(part(date));
    };
    return [
      declareMethod(`timestamp.${name}(): int`, (time: Timestamp) => inZone(time)),
      declareMethod(`timestamp.${name}(string): int`, inZone),
    ];
  }),
  ...Object.entries(AMOUNTS).map(([name, amount]) =>
    declareMethod(`duration.${name}(): int`, ({ nanos }: Duration) => checkedInt(amount(nanos))),
  ),
  declareFunction("_+_(timestamp, duration): timestamp", addToTimestamp),
  declareFunction("_+_(duration, timestamp): timestamp", addToTimestamp),
  declareFunction("_+_(duration, duration): duration", (a: Duration, b: Duration) =>
    toDuration(a.nanos + b.nanos),
  ),
  declareFunction("_-_(timestamp, timestamp): duration", (a: Timestamp, b: Timestamp) =>
    toDuration(a.nanos - b.nanos),
  ),
  declareFunction("_-_(timestamp, duration): timestamp", (a: Timestamp, b: Duration) =>
    toTimestamp(a.nanos - b.nanos),
  ),
  declareFunction("_-_(duration, duration): duration", (a: Duration, b: Duration) =>
    toDuration(a.nanos - b.nanos),
  ),
  declareFunction("-_(duration): duration", ({ nanos }: Duration) => toDuration(-nanos)),
];

function addToTimestamp(a: { readonly nanos: bigint }, b: { readonly nanos: bigint }): Value {
  return toTimestamp(a.nanos + b.nanos);
}
