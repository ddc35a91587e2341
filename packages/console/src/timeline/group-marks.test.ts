import { expect, it } from "vitest";
import type { TimelineMark } from "../protocol/timeline.ts";
import { groupMarks, groupText } from "./group-marks.ts";

const about = { type: "pods", kind: "Pod", namespace: "shop", name: "web-1" };
const restart = (atMs: number): TimelineMark => ({
  kind: "restart",
  id: `restart-${atMs}`,
  atMs,
  about,
  container: "main",
  text: "exit code 1",
});
const warning = (atMs: number): TimelineMark => ({
  kind: "warning",
  id: `warning-${atMs}`,
  atMs,
  about,
  reason: "BackOff",
  message: "Back-off restarting failed container",
  count: 1,
});

it("groupMarks() merges overlapping marks, but does not merge a long chain into one group", () => {
  const marks = [restart(0), restart(9), restart(18), restart(27), restart(50)];
  const groups = groupMarks(marks, 10);
  expect(groups.map((group) => [group.atMs, group.marks.length])).toEqual([
    [0, 2],
    [18, 2],
    [50, 1],
  ]);
  expect(groupMarks([], 10)).toEqual([]);
});

it("groupText() counts the marks by their kind", () => {
  expect(groupText([restart(0), warning(1), warning(2)])).toBe("2 warnings, 1 restart");
});
