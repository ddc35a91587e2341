import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { chooseFaults, FAULTS } from "./all-faults.ts";
import type { ScheduledFault } from "./fault.ts";
import { describeUnfairness } from "./minority-limit.ts";
import { planSchedule } from "./plan-schedule.ts";
import { formatSchedule, readSchedule } from "./read-schedule.ts";

function plan(seed: number, members = 3, faults?: readonly string[]): ScheduledFault[] {
  return planSchedule(seededRandom(seed), { members, untilMs: 60_000, faults });
}

describe("planSchedule()", () => {
  it("returns the same schedule for the same seed, and a different schedule for another seed", () => {
    expect(plan(1)).toEqual(plan(1));
    expect(plan(1)).not.toEqual(plan(2));
  });

  it("is sorted by time, and ends within the safety phase", () => {
    for (let seed = 0; seed < 60; seed++) {
      const schedule = plan(seed);
      const times = schedule.map(({ atMs }) => atMs);
      expect(times).toEqual(times.toSorted((a, b) => a - b));
      for (const { atMs, durationMs } of schedule) {
        expect(atMs).toBeGreaterThanOrEqual(3_000);
        expect(atMs + durationMs).toBeLessThanOrEqual(60_000);
      }
    }
  });

  it("places most faults during or just before busy periods, and the rest at other times", () => {
    const busy = [
      { fromMs: 0, toMs: 10_000 },
      { fromMs: 100_000, toMs: 110_000 },
    ];
    const times = Array.from({ length: 100 }, (_, seed) =>
      planSchedule(seededRandom(seed), { members: 3, untilMs: 240_000, busy }),
    ).flatMap((schedule) => schedule.map(({ atMs }) => atMs));
    const near = times.filter((ms) => ms < 10_000 || (ms >= 98_000 && ms < 110_000)).length;
    expect(near).toBeGreaterThan(0.8 * times.length);
    expect(near).toBeLessThan(times.length);
  });

  it("never damages more than a minority of the members (F3), for any cluster size", () => {
    for (const members of [1, 3, 5]) {
      for (let seed = 0; seed < 60; seed++) {
        expect(describeUnfairness(plan(seed, members), { members })).toBeUndefined();
      }
    }
  });

  it("uses every covered fault, given many seeds and cluster sizes", () => {
    const used = new Set<string>();
    for (let seed = 0; seed < 300; seed++) {
      for (const { fault } of plan(seed, seed % 2 === 0 ? 3 : 5)) used.add(fault);
    }
    const covered = FAULTS.filter(({ isCovered }) => isCovered === true);
    expect(covered.map(({ name }) => name).filter((name) => !used.has(name))).toEqual([]);
  });

  it("uses only the requested faults", () => {
    const names = new Set(chooseFaults(["network"]).map(({ name }) => name));
    for (let seed = 0; seed < 50; seed++) {
      for (const { fault } of plan(seed, 3, ["network"])) expect(names).toContain(fault);
    }
  });
});

describe("unfairness()", () => {
  it("detects a schedule that would damage a majority", () => {
    const wipe = (member: number): ScheduledFault => ({
      fault: "wiped-data-dir",
      atMs: 1,
      durationMs: 1,
      parameters: { member },
    });
    expect(describeUnfairness([wipe(0), wipe(0)], { members: 3 })).toBeUndefined();
    expect(describeUnfairness([wipe(0), wipe(1)], { members: 3 })).toContain("2 of 3 members");
    expect(describeUnfairness([wipe(0)], { members: 1 })).toContain("1 of 1 members");
  });
});

describe("readSchedule()", () => {
  it("reads what formatSchedule() wrote", () => {
    for (let seed = 0; seed < 50; seed++) {
      const schedule = plan(seed);
      expect(readSchedule(formatSchedule(schedule))).toEqual(schedule);
    }
    expect(readSchedule(formatSchedule([]))).toEqual([]);
  });

  it("rejects input that is not a schedule", () => {
    expect(() => readSchedule("{}")).toThrow("not an array of faults");
    expect(() => readSchedule('[{"fault":"kill-all"}]')).toThrow("Cannot read fault 1");
    const unknown = [{ fault: "earthquake", atMs: 1, durationMs: 1, parameters: {} }];
    expect(() => readSchedule(JSON.stringify(unknown))).toThrow('the fault "earthquake"');
  });
});
