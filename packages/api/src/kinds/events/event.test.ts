import { describe, expect, it } from "vitest";
import type { Event } from "../../gen/core-v1.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { EVENT_OF_EVENTS } from "./event.ts";

/** An event in its stored form. */
const EVENT: Event = {
  metadata: { name: "e", namespace: "default" },
  involvedObject: { namespace: "default" },
  eventTime: "2026-01-01T00:00:00.000000Z",
  message: "one",
  action: "Do",
  reason: "Test",
  type: "Normal",
  reportingComponent: "controller",
  reportingInstance: "instance",
};

describe("events of events.k8s.io/v1", () => {
  it("need a type when they are created", () => {
    expect(errorsOf(EVENT_OF_EVENTS, EVENT)).toEqual([]);
    expect(errorsOf(EVENT_OF_EVENTS, { ...EVENT, type: "Odd" })).toEqual([
      'type: Invalid value: "": has invalid value: Odd',
    ]);
  });

  it("allow updates only to the series", () => {
    const series = { count: 2, lastObservedTime: "2026-01-01T00:00:01.000000Z" };
    expect(errorsOf(EVENT_OF_EVENTS, { ...EVENT, series }, EVENT)).toEqual([]);
    expect(errorsOf(EVENT_OF_EVENTS, { ...EVENT, message: "two" }, EVENT)).toEqual([
      'message: Invalid value: "two": field is immutable',
    ]);
  });
});
