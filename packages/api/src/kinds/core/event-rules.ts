/**
 * Validates events in their stored form, which is the core group's form. Writes through
 * events.k8s.io/v1 have stricter rules than writes through the core group, which old clients use
 * (kubernetes: validation of events).
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Event } from "../../gen/core-v1.ts";
import { qualifiedNameError } from "../../meta/names.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const MAX_REPORTING_INSTANCE = 128;
const MAX_ACTION = 128;
const MAX_REASON = 128;
const MAX_NOTE = 1_024;

/** Rules that apply to both groups. */
export function validateCoreEvent(event: Event, errors: FieldErrors): void {
  const { namespace = "" } = event.metadata;
  const about = event.involvedObject.namespace ?? "";
  const mismatch = (): void =>
    errors.invalid("involvedObject.namespace", about, "does not match event.namespace");
  if (event.eventTime === undefined) {
    // Events about cluster-scoped objects belong to the namespace "default".
    if (about === "" ? namespace !== "" && namespace !== "default" : namespace !== about)
      mismatch();
    return;
  }
  if (about === "" && namespace !== "default" && namespace !== "kube-system") mismatch();
  const { reportingComponent = "", reportingInstance = "", action = "", reason = "" } = event;
  if (reportingComponent === "") errors.required("reportingController");
  const error = qualifiedNameError(reportingComponent);
  if (error !== undefined) errors.invalid("reportingController", reportingComponent, error);
  if (reportingInstance === "") errors.required("reportingInstance");
  checkMaxLength(errors, "reportingInstance", reportingInstance, MAX_REPORTING_INSTANCE);
  if (action === "") errors.required("action");
  checkMaxLength(errors, "action", action, MAX_ACTION);
  if (reason === "") errors.required("reason");
  checkMaxLength(errors, "reason", reason, MAX_REASON);
  checkMaxLength(errors, "message", event.message ?? "", MAX_NOTE);
}

/** Additional rules of events.k8s.io/v1 for new events. */
export function validateNewEvent(event: Event, errors: FieldErrors): void {
  validateCoreEvent(event, errors);
  validateSeries(event, errors);
  if (event.eventTime === undefined) errors.required("eventTime");
  if (event.type !== "Normal" && event.type !== "Warning")
    errors.invalid("type", "", `has invalid value: ${event.type ?? ""}`);
  for (const field of ["firstTimestamp", "lastTimestamp", "count"] as const) {
    if (event[field]) errors.invalid(field, "", "needs to be unset");
  }
  if (event.source?.component || event.source?.host)
    errors.invalid("source", "", "needs to be unset");
}

const IMMUTABLE = [
  ["involvedObject", "involvedObject"],
  ["reason", "reason"],
  ["message", "message"],
  ["source", "source"],
  ["firstTimestamp", "firstTimestamp"],
  ["lastTimestamp", "lastTimestamp"],
  ["count", "count"],
  ["type", "type"],
  ["eventTime", "eventTime"],
  ["action", "action"],
  ["related", "related"],
  ["reportingComponent", "reportingController"],
  ["reportingInstance", "reportingInstance"],
] as const;

/**
 * Rules for an update through events.k8s.io/v1, which can only change the series. Kubernetes 1.20
 * accepted all changes, because it compared an event with itself.
 */
export function validateEventUpdate(now: Event, before: Event, errors: FieldErrors): void {
  validateCoreEvent(now, errors);
  if (!equalTrees(now.series, before.series)) validateSeries(now, errors);
  for (const [field, name] of IMMUTABLE) {
    // Clients send back the empty values that they have read for missing fields.
    const unset = field === "source" ? {} : "";
    if (!equalTrees(now[field] ?? unset, before[field] ?? unset))
      errors.invalid(name, now[field] ?? "", "field is immutable");
  }
}

function validateSeries({ series }: Event, errors: FieldErrors): void {
  if (!series) return;
  if ((series.count ?? 0) < 2) errors.invalid("series.count", "", "should be at least 2");
  if (series.lastObservedTime === undefined) errors.required("series.lastObservedTime");
}

function checkMaxLength(errors: FieldErrors, field: string, value: string, max: number): void {
  if (value.length > max) errors.invalid(field, "", `can have at most ${max} characters`);
}
