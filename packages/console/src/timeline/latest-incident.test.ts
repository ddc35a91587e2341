import { expect, it } from "vitest";
import type { TimelineRow } from "../protocol/timeline.ts";
import { latestIncident } from "./latest-incident.ts";

/** Each change is a user and a minute. */
function incidentOf(...changes: readonly (readonly [string, number])[]) {
  const marks = changes.map(([user, minute], revision) => {
    return { kind: "change", user, atMs: minute * 60_000, revision };
  });
  return latestIncident([{ marks } as unknown as TimelineRow], ["ann", "bob"]);
}

it("latestIncident() goes back to a pause, and does not choose among several users", () => {
  const incident = { by: "ann", sinceMs: 600_000 };
  expect(incidentOf(["ann", 1], ["ann", 10], ["ann", 12], ["a controller", 13])).toEqual(incident);
  expect(incidentOf(["ann", 8], ["bob", 9], ["ann", 10])).toEqual({ sinceMs: 480_000 });
  expect(incidentOf()).toBeUndefined();
});
