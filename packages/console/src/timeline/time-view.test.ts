import { expect, it } from "vitest";
import type { TimelineRow } from "../protocol/timeline.ts";
import { fitToData, MIN_VIEW_MS, panView, rowsInView, ticksOf, zoomView } from "./time-view.ts";

const MINUTE_MS = 60_000;
const minutes = (from: number, to: number) => ({ fromMs: from * MINUTE_MS, toMs: to * MINUTE_MS });
const WHOLE = minutes(0, 600);

function rowHealthyIn(from: number, to: number): TimelineRow {
  const periods = [{ ...minutes(from, to), health: "healthy", text: "ready" } as const];
  return { type: "nodes", kind: "Node", name: `from-${from}`, periods, marks: [] };
}

it("fitToData() begins shortly before the first thing that happened", () => {
  const fit = (...rows: TimelineRow[]) => fitToData({ ...WHOLE, rows, omitted: 0, users: [] });
  expect(fit(rowHealthyIn(0, 600), rowHealthyIn(500, 600))).toEqual(minutes(496, 600));
  expect(fit(rowHealthyIn(0, 600))).toEqual(WHOLE);
});

it("zoomView() keeps the present in sight, and otherwise the middle", () => {
  expect(zoomView(minutes(500, 600), 0.5, WHOLE)).toEqual(minutes(550, 600));
  expect(zoomView(minutes(100, 200), 0.5, WHOLE)).toEqual(minutes(125, 175));
});

it("a view stays within the period, and has a minimum length", () => {
  expect(zoomView(minutes(0, 400), 2, WHOLE)).toEqual(WHOLE);
  expect(panView(minutes(10, 110), -0.5, WHOLE)).toEqual(minutes(0, 100));
  expect(zoomView(WHOLE, 1e-9, WHOLE).fromMs).toBe(WHOLE.toMs - MIN_VIEW_MS);
});

it("ticksOf() chooses round local times", () => {
  const { times } = ticksOf(minutes(10, 200), 4, 30 * MINUTE_MS);
  expect(times.map((ms) => ms / MINUTE_MS)).toEqual([30, 90, 150]);
});

it("rowsInView() drops the rows that have nothing to show", () => {
  const rows = rowsInView([rowHealthyIn(0, 600), rowHealthyIn(500, 600)], minutes(10, 20));
  expect(rows.map(({ name }) => name)).toEqual(["from-0"]);
});
