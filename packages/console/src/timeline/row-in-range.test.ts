import { expect, it } from "vitest";
import type { ChangeMark, TimelineRow } from "../protocol/timeline.ts";
import { rowInRange } from "./row-in-range.ts";

const change = (atMs: number, rollout?: ChangeMark["rollout"]): ChangeMark => ({
  kind: "change",
  id: `change-${atMs}`,
  revision: atMs,
  atMs,
  author: "kim",
  what: "changed",
  fields: [],
  rollout,
});

it("rowInRange() drops entries before the range, and extends unfinished entries", () => {
  const row: TimelineRow = {
    type: "deployments.apps",
    kind: "Deployment",
    namespace: "shop",
    name: "web",
    periods: [
      { fromMs: 0, toMs: 40, health: "healthy", text: "ready" },
      { fromMs: 40, toMs: 80, health: "failing", text: "0 of 1" },
      { fromMs: 80, toMs: 100, health: "healthy", text: "ready" },
    ],
    marks: [
      change(20),
      change(60, { toMs: 80, isDone: true, text: "complete" }),
      change(90, { toMs: 100, isDone: false, text: "waiting" }),
    ],
  };
  const shown = rowInRange(row, 100, { fromMs: 50, toMs: 130 });
  expect(shown.periods.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
    [50, 80],
    [80, 130],
  ]);
  expect(shown.marks).toEqual([
    change(60, { toMs: 80, isDone: true, text: "complete" }),
    change(90, { toMs: 130, isDone: false, text: "waiting" }),
  ]);
});
