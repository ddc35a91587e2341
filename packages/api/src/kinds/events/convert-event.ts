/**
 * Converts events between events.k8s.io/v1 and the core group. Both APIs serve the same resource.
 * The core form is stored, and events.k8s.io renames some fields (KEP-383).
 */
import type { Event as CoreEvent } from "../../gen/core-v1.ts";
import type { Event } from "../../gen/events-v1.ts";

/** Removes undefined fields, so that they stay absent. */
function withoutUndefined<T extends object>(object: T): T {
  const entries = Object.entries(object).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as T; // The same fields, except undefined ones.
}

export function coreEventOf(event: Event): CoreEvent {
  const {
    regarding,
    note,
    deprecatedSource,
    deprecatedFirstTimestamp,
    deprecatedLastTimestamp,
    deprecatedCount,
    reportingController,
    kind: _kind,
    apiVersion: _apiVersion,
    ...same
  } = event;
  return withoutUndefined({
    ...same,
    involvedObject: regarding ?? {},
    message: note,
    source: deprecatedSource,
    firstTimestamp: deprecatedFirstTimestamp,
    lastTimestamp: deprecatedLastTimestamp,
    count: deprecatedCount,
    reportingComponent: reportingController,
  });
}

/**
 * If an event was written in the core form without `eventTime`, the result lacks `eventTime` too.
 */
export function eventsV1Of(event: CoreEvent): Omit<Event, "eventTime" | "series"> {
  const {
    involvedObject,
    message,
    source,
    firstTimestamp,
    lastTimestamp,
    count,
    reportingComponent,
    kind: _kind,
    apiVersion: _apiVersion,
    ...same
  } = event;
  return withoutUndefined({
    ...same,
    regarding: involvedObject,
    note: message,
    deprecatedSource: source,
    deprecatedFirstTimestamp: firstTimestamp,
    deprecatedLastTimestamp: lastTimestamp,
    deprecatedCount: count,
    reportingController: reportingComponent,
  });
}
