/**
 * Events of events.k8s.io/v1. They are stored in the form of the core group, so that both APIs show
 * all events (KEP-383).
 */
import type { Event as CoreEvent } from "../../gen/core-v1.ts";
import type { Event } from "../../gen/events-v1.ts";
import { validateEventUpdate, validateNewEvent } from "../core/event-rules.ts";
import {
  COMMON_FIELDS,
  applyEventDefaults,
  EVENT_COLUMNS,
  EVENT_TTL_SECONDS,
  referenceFields,
} from "../core/event.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { coreEventOf, eventsV1Of } from "./convert-event.ts";

export const EVENT_OF_EVENTS: KindDefinition<Event, CoreEvent> = {
  group: "events.k8s.io",
  version: "v1",
  resource: "events",
  kind: "Event",
  namespaced: true,
  singular: "event",
  shortNames: ["ev"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: {
    folder: "events",
    ttlSeconds: EVENT_TTL_SECONDS,
    form: {
      kind: { group: "", version: "v1", kind: "Event" },
      toStored: coreEventOf,
      fromStored: (event) => eventsV1Of(event) as Event, // `eventTime` may be missing.
    },
  },
  defaults: applyEventDefaults,
  strategy: { ...clientOwnedStrategy<CoreEvent>(), createsOnUpdate: true },
  rules: { ...METADATA_ONLY, create: validateNewEvent, update: validateEventUpdate },
  warnings: NO_WARNINGS,
  unsetJsonFields: {
    eventTime: null,
    deprecatedSource: {},
    deprecatedFirstTimestamp: null,
    deprecatedLastTimestamp: null,
  },
  columns: EVENT_COLUMNS.map((column) => ({
    ...column,
    cell: (event, nowMs) => column.cell(coreEventOf(event), nowMs),
  })),
  selectableFields: [
    ...referenceFields("regarding"),
    ...COMMON_FIELDS,
    { name: "reportingController", read: ({ reportingComponent = "" }) => reportingComponent },
  ],
};
