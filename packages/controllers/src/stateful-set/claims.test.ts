import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import { asStored } from "@sagong/api/testing";
import { expect, it } from "vitest";
import { claimsOf } from "./claims.ts";

it("claimsOf() keeps the labels, annotations and finalizers of a template", () => {
  const kept = { annotations: { note: "1" }, finalizers: ["example.com/backup"] };
  const volumeClaimTemplates = [{ metadata: { name: "data", labels: { tier: "a" }, ...kept } }];
  const set = asStored<StatefulSet>({
    metadata: { name: "db" },
    spec: { selector: { matchLabels: { app: "db" } }, template: {}, volumeClaimTemplates },
  });
  expect(claimsOf(set, 0)).toMatchObject([
    { metadata: { labels: { tier: "a", app: "db" }, ...kept } },
  ]);
});
