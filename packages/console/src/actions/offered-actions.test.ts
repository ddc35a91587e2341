import { expect, it } from "vitest";
import { actionsOfObject } from "./offered-actions.ts";

it.each([
  ["deployments.apps", {}, "restart scale suspend edit delete"],
  ["deployments.apps", { spec: { paused: true } }, "resume scale edit delete"],
  ["cronjobs.batch", { spec: { suspend: true } }, "resume run edit delete"],
  ["jobs.batch", { status: { conditions: [{ type: "Complete", status: "True" }] } }, "edit delete"],
  ["nodes", { spec: { unschedulable: true } }, "uncordon drain edit delete"],
  ["pods", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }, "edit force"],
])("offers the actions that fit %s with %j", (type, fields, expected) => {
  expect(actionsOfObject(type, { metadata: {}, ...fields }).join(" ")).toBe(expected);
});
