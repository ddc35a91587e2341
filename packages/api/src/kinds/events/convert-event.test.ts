import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Event as CoreEvent } from "../../gen/core-v1.ts";
import type { Event } from "../../gen/events-v1.ts";
import { coreEventOf, eventsV1Of } from "./convert-event.ts";

const text = fc.string();
const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });

const coreEvent: fc.Arbitrary<CoreEvent> = fc
  .record({
    metadata: fc.record({ name: text, namespace: text }),
    involvedObject: fc.record({ kind: text, name: text }),
    action: optional(text),
    count: optional(fc.nat()),
    eventTime: optional(text),
    firstTimestamp: optional(text),
    lastTimestamp: optional(text),
    message: optional(text),
    reason: optional(text),
    related: optional(fc.record({ kind: text })),
    reportingComponent: optional(text),
    reportingInstance: optional(text),
    series: optional(fc.record({ count: fc.nat(), lastObservedTime: text })),
    source: optional(fc.record({ component: text, host: text })),
    type: optional(text),
  })
  .map(
    // Removes undefined fields. An object from the network has none.
    (event) =>
      Object.fromEntries(
        Object.entries(event).filter(([, value]) => value !== undefined),
      ) as unknown as CoreEvent,
  );

describe("conversion between the two event groups", () => {
  it("round-trips an event without losing or adding fields", async () => {
    await fc.assert(
      fc.property(coreEvent, (event) => {
        const other = eventsV1Of(event) as Event; // `eventTime` stays optional here.
        expect(coreEventOf(other)).toEqual(event);
        expect(Object.keys(coreEventOf(other)).toSorted()).toEqual(Object.keys(event).toSorted());
      }),
    );
  });

  it("adds the empty object reference that core/v1 requires if an event has no subject", () => {
    expect(coreEventOf({ metadata: { name: "e" }, eventTime: "t" }).involvedObject).toEqual({});
  });
});
