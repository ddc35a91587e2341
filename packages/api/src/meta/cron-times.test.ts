import { describe, expect, it } from "vitest";
import { cronTimes, zonedTimeText } from "./cron-times.ts";

const ms = (text: string): number => Date.parse(text);

/** The next `count` times in the local time of the zone. */
function timesOf(
  schedule: string,
  { after, zone, count = 2 }: { after: string; zone?: string; count?: number },
): string[] {
  const { nextMs } = cronTimes(schedule, zone);
  const times: string[] = [];
  for (let at = nextMs(ms(after)); at !== undefined && times.length < count; at = nextMs(at))
    times.push(zonedTimeText(at, zone));
  return times;
}

describe("nextMs()", () => {
  const after = "2026-01-01T12:00:00Z"; // A Thursday.
  it.each([
    ["*/30 * * * *", ["2026-01-01T12:30:00Z", "2026-01-01T13:00:00Z"]],
    ["0 12 * * *", ["2026-01-02T12:00:00Z", "2026-01-03T12:00:00Z"]],
    ["0 0 29 2 *", ["2028-02-29T00:00:00Z", "2032-02-29T00:00:00Z"]],
    ["0 0 13 * fri", ["2026-01-02T00:00:00Z", "2026-01-09T00:00:00Z"]],
    ["0 0 1 * *", ["2026-02-01T00:00:00Z", "2026-03-01T00:00:00Z"]],
    ["0 0 30 2 *", []],
    ["@every 90s", ["2026-01-01T12:01:30Z", "2026-01-01T12:03:00Z"]],
  ])("%s", (schedule, expected) => {
    expect(timesOf(schedule, { after })).toEqual(expected);
  });

  it("uses the local time of the zone", () => {
    expect(timesOf("0 3 * * *", { after, zone: "Asia/Kolkata" })).toEqual([
      "2026-01-02T03:00:00+05:30",
      "2026-01-03T03:00:00+05:30",
    ]);
    const { nextMs } = cronTimes("TZ=America/New_York 0 0 * * *", "UTC");
    expect(nextMs(ms(after))).toBe(ms("2026-01-02T05:00:00Z"));
  });

  it("skips times in the spring DST gap, and keeps the rest of that night", () => {
    const berlin = { after: "2026-03-28T12:00:00Z", zone: "Europe/Berlin" };
    expect(timesOf("30 2 * * *", berlin)[0]).toBe("2026-03-30T02:30:00+02:00");
    expect(timesOf("0 0 * * *", berlin)).toEqual([
      "2026-03-29T00:00:00+01:00",
      "2026-03-30T00:00:00+02:00",
    ]);
  });

  it("fires twice for times that repeat at the autumn DST change", () => {
    const berlin = { after: "2026-10-24T12:00:00Z", zone: "Europe/Berlin" };
    expect(timesOf("30 2 * * *", berlin)).toEqual([
      "2026-10-25T02:30:00+02:00",
      "2026-10-25T02:30:00+01:00",
    ]);
    expect(timesOf("0 0 26 * *", berlin)[0]).toBe("2026-10-26T00:00:00+01:00");
  });

  it("finds a day that has no midnight", () => {
    const cairo = { after: "2026-04-23T12:00:00Z", zone: "Africa/Cairo" };
    expect(timesOf("0 5 24 4 *", cairo)[0]).toBe("2026-04-24T05:00:00+03:00");
  });
});

describe("lastMs()", () => {
  it.each([
    ["* * * * *", "2020-01-01T00:00:30Z", "2026-01-01T11:59:00Z"],
    ["0 0 1 7 *", "2020-01-01T00:00:00Z", "2025-07-01T00:00:00Z"],
    ["0 0 1 7 *", "2025-07-01T00:00:00Z", undefined],
    ["@every 7m", "2026-01-01T11:00:00Z", "2026-01-01T11:56:00Z"],
    ["@every 2h", "2026-01-01T11:00:00Z", undefined],
  ])("returns the latest scheduled time for %s after %s", (schedule, after, expected) => {
    const last = cronTimes(schedule).lastMs(ms(after), ms("2026-01-01T11:59:59Z"));
    expect(last).toBe(expected === undefined ? undefined : ms(expected));
  });
});
