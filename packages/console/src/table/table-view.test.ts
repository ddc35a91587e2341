import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Health } from "../protocol/table.ts";
import { TableView, type ViewedRow, type ViewQuery } from "./table-view.ts";

const COLUMNS = ["Name", "Restarts"];
const ALL: ViewQuery = { search: "", isTroubleOnly: false };

const row = (name: string, restarts = 0, health?: Health): ViewedRow => ({
  namespace: "shop",
  name,
  cells: [name, restarts],
  labels: { app: name.replace(/-.*/, "") },
  health,
  uid: name,
  owners: [],
});

function viewOf(query: ViewQuery, rows: readonly ViewedRow[]): TableView {
  const view = new TableView(query, COLUMNS);
  for (const one of rows) view.change(one.name, one);
  return view;
}

const names = (view: TableView): readonly string[] =>
  view.rowsInWindow(0, 100).rows.map(({ name }) => name);

describe("TableView", () => {
  it("sorts by name in natural order, and returns the visible window", () => {
    const view = viewOf(ALL, [row("web-10"), row("web-2"), row("api-1")]);
    expect(names(view)).toEqual(["api-1", "web-2", "web-10"]);
    expect(view.rowsInWindow(1, 1)).toEqual({ rows: [row("web-2")], matching: 3 });
  });

  it("sorts by a column in both directions, and breaks ties by name", () => {
    const rows = [row("c", 1), row("b", 20), row("a", 1), row("d", 3)];
    const sort = { column: "Restarts", isDescending: true };
    expect(names(viewOf({ ...ALL, sort }, rows))).toEqual(["b", "d", "a", "c"]);
    expect(names(viewOf({ ...ALL, sort: { ...sort, isDescending: false } }, rows))).toEqual([
      "a",
      "c",
      "d",
      "b",
    ]);
  });

  it("filters by words, labels and excluded words", () => {
    const rows = [row("web-1"), row("web-2"), row("api-1")];
    expect(names(viewOf({ ...ALL, search: "WEB 1" }, rows))).toEqual(["web-1"]);
    expect(names(viewOf({ ...ALL, search: "app=web" }, rows))).toEqual(["web-1", "web-2"]);
    expect(names(viewOf({ ...ALL, search: "shop -web" }, rows))).toEqual(["api-1"]);
  });

  it.each([
    ["app=web", ["web-1"]],
    ["app = web", ["web-1"]],
    ["app=WEB", []],
    ["app!=web", ["api-1", "webhook-1"]],
    ["app in (web, api) -api", ["web-1"]],
    ["-app=web hook", ["webhook-1"]],
    ["app=web,!app", []],
    ["=web", []],
  ])("matches the selector %s with labels only, as -l does", (search, expected) => {
    const rows = [{ ...row("webhook-1"), cells: ["app=webhook"] }, row("web-1"), row("api-1")];
    expect(names(viewOf({ ...ALL, search }, rows))).toEqual(expected);
  });

  it("counts and selects unhealthy objects", () => {
    const rows = [
      row("a", 0, "healthy"),
      row("b", 0, "failing"),
      row("c", 0, "progressing"),
      row("d"),
    ];
    const view = viewOf({ ...ALL, isTroubleOnly: true }, rows);
    expect([names(view), view.troubled]).toEqual([["b", "c"], 2]);
    view.change("b", row("b", 0, "healthy"));
    expect([names(view), view.troubled]).toEqual([["c"], 1]);
  });

  it("matches a full sort after each incremental change", async () => {
    const change = fc.record({
      name: fc.integer({ min: 0, max: 30 }).map((number) => `pod-${number}`),
      restarts: fc.option(fc.integer({ min: 0, max: 3 }), { nil: undefined }),
      health: fc.constantFrom<Health>("healthy", "progressing", "failing"),
    });
    const query = fc.record({
      search: fc.constantFrom("", "1", "-2"),
      isTroubleOnly: fc.boolean(),
      sort: fc.constantFrom(undefined, { column: "Restarts", isDescending: true }),
    });
    await fc.assert(
      fc.property(fc.array(fc.array(change, { maxLength: 20 })), query, (rounds, wanted) => {
        const view = new TableView(wanted, COLUMNS);
        const objects = new Map<string, ViewedRow>();
        for (const round of rounds) {
          for (const { name, restarts, health } of round) {
            const now = restarts === undefined ? undefined : row(name, restarts, health);
            if (now) objects.set(name, now);
            else objects.delete(name);
            view.change(name, now);
          }
          expect(names(view)).toEqual(names(viewOf(wanted, [...objects.values()])));
        }
      }),
    );
  });

  it("sorts everything at once after many changes", () => {
    const many = Array.from({ length: 2_000 }, (_, index) => row(`pod-${(index * 7) % 2_000}`));
    const view = viewOf(ALL, many);
    expect(view.rowsInWindow(1_998, 10)).toMatchObject({
      rows: [{ name: "pod-1998" }, { name: "pod-1999" }],
      matching: 2_000,
    });
  });
});
