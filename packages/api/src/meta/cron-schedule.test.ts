import { describe, expect, it } from "vitest";
import { parseCronSchedule } from "./cron-schedule.ts";

function fields(text: string) {
  const parsed = parseCronSchedule(text);
  if (parsed.type !== "fields") throw new Error(`${text} has no fields`);
  return parsed.schedule;
}

describe("parseCronSchedule()", () => {
  it("reads lists, ranges, steps and names", () => {
    const schedule = fields("*/20,7 9-17/4 1 jan,MAR Mon-wed");
    expect([...schedule.minutes].toSorted((a, b) => a - b)).toEqual([0, 7, 20, 40]);
    expect([...schedule.hours]).toEqual([9, 13, 17]);
    expect([...schedule.months]).toEqual([1, 3]);
    expect([...schedule.daysOfWeek]).toEqual([1, 2, 3]);
    expect(schedule).toMatchObject({ anyDayOfMonth: false, anyDayOfWeek: false });
  });

  it("treats a single number with a step as the start of a range", () => {
    expect([...fields("50/4 * * * *").minutes]).toEqual([50, 54, 58]);
  });

  it("reads descriptors, and time zones before the fields", () => {
    expect(fields("@weekly")).toEqual(fields("0 0 * * 0"));
    expect(fields("CRON_TZ=Asia/Tokyo 5 4 * * *")).toEqual(fields("5 4 * * *"));
    expect(parseCronSchedule("@every 1h30m")).toEqual({ type: "every", interval: "1h30m" });
  });

  it.each([
    ["", "empty spec string"],
    ["* * *", "expected exactly 5 fields, found 3: [* * *]"],
    ["error", "expected exactly 5 fields, found 1: [error]"],
    ["70 * * * *", "end of range (70) above maximum (59): 70"],
    ["* * 0 * *", "beginning of range (0) below minimum (1): 0"],
    ["9-5 * * * *", "beginning of range (9) beyond end of range (5): 9-5"],
    ["*/0 * * * *", "step of range should be a positive number: */0"],
    ["1-2-3 * * * *", "too many hyphens: 1-2-3"],
    ["1/2/3 * * * *", "too many slashes: 1/2/3"],
    ["x * * * *", 'failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax'],
    ["@never", "unrecognized descriptor: @never"],
    ["@every day", 'failed to parse duration @every day: time: invalid duration "day"'],
    [`@every ${"11s".repeat(50)}x`, "invalid duration"],
  ])("refuses %j", (text, message) => {
    expect(() => parseCronSchedule(text)).toThrow(message);
  });
});
