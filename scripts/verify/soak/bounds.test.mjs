import { describe, expect, it } from "vitest";
import { checkBounds } from "./bounds.mjs";

/** @param {(minute: number) => number} valueAt */
const run = (valueAt) =>
  Array.from({ length: 121 }, (_, minute) => ({
    minute,
    values: { "api memory": valueAt(minute) },
  }));
const options = { learnMinutes: 60, room: () => 10 };

describe("judge", () => {
  it("accepts a sawtooth", () => {
    const [verdict] = checkBounds(
      run((minute) => 100 + (minute % 10) * 5),
      options,
    );
    expect(verdict).toMatchObject({ learned: 145, hasGrown: false });
  });

  it("finds slow, steady growth", () => {
    const [verdict] = checkBounds(
      run((minute) => 100 + minute * 1.5),
      options,
    );
    expect(verdict).toMatchObject({ learned: 190, bound: 238, hasGrown: true });
  });

  it("ignores a single high sample and the warm-up", () => {
    const [verdict] = checkBounds(
      run((minute) => (minute === 119 || minute === 2 ? 900 : 100)),
      options,
    );
    expect(verdict).toMatchObject({ learned: 100, end: 100, hasGrown: false });
  });

  it("omits a process that exited or started later", () => {
    const samples = run(() => 1).map(({ minute }) => ({
      minute,
      values: { [minute < 70 ? "early" : "late"]: 5 },
    }));
    expect(checkBounds(samples, options)).toEqual([]);
  });
});
