import { expect, it } from "vitest";
import { EventGroups } from "./event-groups.ts";
import type { ViewedRow } from "./table-view.ts";

const COLUMNS = ["Last Seen", "Type", "Reason", "Object", "Message", "Count"];

function event(name: string, atMs: number, message: string, count: number): ViewedRow {
  const cells = [{ text: "", atMs }, "Warning", "BackOff", "pod/web", message, count];
  return { namespace: "shop", name, uid: name, owners: [], labels: {}, cells };
}

it("EventGroups merges repeats into the latest event, and follows changes and deletions", () => {
  const groups = new EventGroups(COLUMNS);
  const change = (key: string, row?: ViewedRow): unknown[] =>
    groups
      .change(key, row)
      .map(([, merged]) => merged && `${merged.name} ${Number(merged.cells[5])}`);
  expect(change("b", event("b", 20, "again", 2))).toEqual(["b 2"]);
  expect(change("a", event("a", 10, "again", 3))).toEqual(["b 5"]);
  expect(change("a", event("a", 30, "again", 4))).toEqual(["a 6"]);
  expect(change("a", event("a", 30, "other", 4))).toEqual(["b 2", "a 4"]);
  expect(change("c", { ...event("c", 30, "other", 1), namespace: "blog" })).toEqual(["c 1"]);
  expect(change("b")).toEqual([undefined]);
  expect(groups.size).toBe(2);
});
