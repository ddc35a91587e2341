/**
 * Converts events between events.k8s.io/v1 and the core group. Both APIs serve the same resource.
 * The core form is stored, and events.k8s.io renames some fields (KEP-383).
 */
import { omitUndefined } from "@sagong/base";
import type { Event as CoreEvent } from "../../gen/core-v1.ts";
import type { Event } from "../../gen/events-v1.ts";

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
  return omitUndefined({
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
  return omitUndefined({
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
