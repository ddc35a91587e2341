import type { Answer } from "@sagong/insight/why";
import { expect, it } from "vitest";
import { gapsText, healthySummary } from "./summary-text.ts";

const WELL: Answer = { about: "deployment/web", isWell: true, text: "is ready" };
const VIEW = { nodes: false };

it.each([
  ["no objects", []],
  ["healthy objects", [WELL, WELL]],
  ["a problem", [WELL, { ...WELL, isWell: false }]],
])("a summary of %s admits a gap, and calls nothing healthy", (_, answers) => {
  const text = healthySummary(answers, ["the pods: too many requests"], VIEW);
  expect(text).toMatch(/incomplete|what could be read/);
  expect(text).not.toContain("healthy");
});

it("the gaps name two unread logs, and count the others", () => {
  const logs = ["a", "b", "c", "d"].map((name) => `the log of pod/${name}`);
  expect(gapsText([...logs, "the nodes"]).match(/(?<=Not checked: ).*/g)).toEqual([
    ...logs.slice(0, 2),
    "the nodes",
    "2 more logs",
  ]);
});

it("a summary calls all objects healthy only without a recent change", () => {
  expect(healthySummary([WELL, WELL], [], VIEW)).toContain("All 2 objects are healthy.");
  const changed = { ...WELL, causes: [{ ...WELL, text: "was changed", changedAtMs: 1 }] };
  expect(healthySummary([changed, WELL], [], VIEW)).toContain(
    "Ready after a recent change:\ndeployment/web was changed\n\nNo problem found in 2 objects.",
  );
});
