/** Accessors and arithmetic for times and durations. */
import { func, method, type Overload } from "../language/functions.js";
import { CelError, type Duration, type Timestamp, type Value } from "../language/values.js";
import { int } from "./integers.js";
import { duration, localDate, SECOND, timestamp } from "./times.js";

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
      method(`timestamp.${name}(): int`, (time: Timestamp) => inZone(time)),
      method(`timestamp.${name}(string): int`, inZone),
    ];
  }),
  ...Object.entries(AMOUNTS).map(([name, amount]) =>
    method(`duration.${name}(): int`, ({ nanos }: Duration) => int(amount(nanos))),
  ),
  func("_+_(timestamp, duration): timestamp", addToTimestamp),
  func("_+_(duration, timestamp): timestamp", addToTimestamp),
  func("_+_(duration, duration): duration", (a: Duration, b: Duration) =>
    duration(a.nanos + b.nanos),
  ),
  func("_-_(timestamp, timestamp): duration", (a: Timestamp, b: Timestamp) =>
    duration(a.nanos - b.nanos),
  ),
  func("_-_(timestamp, duration): timestamp", (a: Timestamp, b: Duration) =>
    timestamp(a.nanos - b.nanos),
  ),
  func("_-_(duration, duration): duration", (a: Duration, b: Duration) =>
    duration(a.nanos - b.nanos),
  ),
  func("-_(duration): duration", ({ nanos }: Duration) => duration(-nanos)),
];

function addToTimestamp(a: { readonly nanos: bigint }, b: { readonly nanos: bigint }): Value {
  return timestamp(a.nanos + b.nanos);
}
