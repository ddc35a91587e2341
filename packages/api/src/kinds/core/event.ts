/** Events, served in the core group and in events.k8s.io (`../events/event.ts`). */
import type { Event } from "../../gen/core-v1.ts";
import { ageOf } from "../../meta/duration.ts";
import { EVENTS } from "../../resources.ts";
import type { SelectableField } from "../../selectors/field-selector.ts";
import { column, wideColumn } from "../columns.ts";
import type { Column, KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateCoreEvent } from "./event-rules.ts";

/** The default of kube-apiserver's --event-ttl. */
export const EVENT_TTL_SECONDS = 3_600;

export const EVENT_COLUMNS: readonly Column<Event>[] = [
  column("Last Seen", ({ series, lastTimestamp, firstTimestamp, eventTime }, nowMs) =>
    ageOf(series?.lastObservedTime ?? lastTimestamp ?? firstTimestamp ?? eventTime, nowMs),
  ),
  column("Type", ({ type = "" }) => type),
  column("Reason", ({ reason = "" }) => reason),
  column("Object", ({ involvedObject: { kind = "", name } }) =>
    [kind.toLowerCase(), ...(name ? [name] : [])].join("/"),
  ),
  wideColumn("Subobject", ({ involvedObject }) => involvedObject.fieldPath ?? ""),
  wideColumn("Source", ({ source, reportingComponent, reportingInstance }) => {
    const instance = source?.host || reportingInstance;
    const component = (source?.component || reportingComponent) ?? "";
    return instance ? `${component}, ${instance}` : component;
  }),
  column("Message", ({ message = "" }) => message.trim()),
  wideColumn("First Seen", ({ firstTimestamp, eventTime }, nowMs) =>
    ageOf(firstTimestamp ?? eventTime, nowMs),
  ),
  wideColumn("Count", ({ series, count = 1 }) => series?.count ?? count),
  wideColumn("Name", ({ metadata }) => metadata.name ?? ""),
];

const REFERENCE = [
  "kind",
  "namespace",
  "name",
  "uid",
  "apiVersion",
  "resourceVersion",
  "fieldPath",
] as const;

/**
 * Selectable fields of the object that an event is about. `prefix` is the reference field's name in
 * the served version.
 */
export function referenceFields(prefix: string): SelectableField<Event>[] {
  return REFERENCE.map((field) => ({
    name: `${prefix}.${field}`,
    read: ({ involvedObject }) => involvedObject[field] ?? "",
  }));
}

export const COMMON_FIELDS: readonly SelectableField<Event>[] = [
  { name: "reason", read: ({ reason = "" }) => reason },
  // An event written through events.k8s.io has no source. Its reporting component is used instead.
  {
    name: "source",
    read: ({ source, reportingComponent = "" }) => source?.component || reportingComponent,
  },
  { name: "type", read: ({ type = "" }) => type },
];

/** Adds an empty reference to an event that names no object. */
export function applyEventDefaults(event: Event): Event {
  const { involvedObject } = event as Partial<Event>; // Not validated yet.
  return involvedObject ? event : { ...event, involvedObject: {} };
}

export const EVENT: KindDefinition<Event> = {
  ...EVENTS,
  singular: "event",
  shortNames: ["ev"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "events", ttlSeconds: EVENT_TTL_SECONDS },
  defaults: applyEventDefaults,
  strategy: { ...clientOwnedStrategy<Event>(), createsOnUpdate: true },
  rules: { ...METADATA_ONLY, nameForm: "path-segment", always: validateCoreEvent },
  warnings: NO_WARNINGS,
  unsetJsonFields: {
    source: {},
    firstTimestamp: null,
    lastTimestamp: null,
    eventTime: null,
    reportingComponent: "",
    reportingInstance: "",
  },
  columns: EVENT_COLUMNS,
  selectableFields: [
    ...referenceFields("involvedObject"),
    ...COMMON_FIELDS,
    { name: "reportingComponent", read: ({ reportingComponent = "" }) => reportingComponent },
  ],
};
