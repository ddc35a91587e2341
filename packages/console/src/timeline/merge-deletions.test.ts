import type { KubeObject } from "@sagong/api";
import type { ToldChange } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { mergeDeletions } from "./merge-deletions.ts";

const change = (revision: number, user: string, object?: KubeObject): ToldChange => ({
  revision,
  user,
  what: object ? "changed" : "deleted",
  fields: [{ field: "metadata" }],
  status: [],
  ...(object ? { object } : {}),
});
const SHOP = { metadata: { name: "shop" } };
const ENDING = { metadata: { name: "shop", deletionTimestamp: "2026-01-01T00:00:00Z" } };

it("names the user who requested a deletion, not the controller that completed it", () => {
  const changes = [
    change(2, "ann", SHOP),
    change(3, "dave", ENDING),
    change(4, "system:x", ENDING),
  ];
  const whole = [...changes, change(5, "system:x"), change(9, "ann", SHOP)];
  expect(
    mergeDeletions(SHOP, whole).map(({ revision, user, what }) => [revision, user, what]),
  ).toEqual([
    [2, "ann", "changed"],
    [3, "dave", "deleted"],
    [9, "ann", "changed"],
  ]);
  expect(mergeDeletions(ENDING, [change(4, "system:x")])).toEqual([]);
});
