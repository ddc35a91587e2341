/** Searches a pod's events for the reason why a container exited or is not ready. Pure. */
import type { Container, Event } from "@sagong/api/gen/core-v1";

/**
 * Reasons of events whose message contains a cause. Other events only report that something
 * happened.
 */
const REASONS = ["PortConflict", "FailedPostStartHook", "NotListening"];

/** Events about the container, and events that name no container. */
export function eventsAbout(
  events: readonly Event[],
  { name }: Pick<Container, "name">,
): readonly Event[] {
  return events.filter(
    ({ involvedObject: { fieldPath } }) =>
      fieldPath === undefined || fieldPath.includes(`{${name}}`),
  );
}

/**
 * The last event of each kind since the container started. Earlier events may be about problems
 * that are already solved.
 */
export function reasonsSince(
  events: readonly Event[],
  startedAt: string | undefined,
): readonly Event[] {
  return REASONS.flatMap((reason) => {
    const last = events.findLast((event) => event.reason === reason);
    const isOld = last && startedAt && timeOf(last) < Date.parse(startedAt);
    return last?.message === undefined || isOld ? [] : [last];
  });
}

/** Time of an event in milliseconds. NaN if it has none. */
export function timeOf({ series, lastTimestamp, eventTime }: Event): number {
  return Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? "");
}

/** The failure of a liveness or startup probe, if the container was stopped because of it. */
export function livenessFailure(events: readonly Event[]): string | undefined {
  const kill = events.findLast(
    ({ reason, message = "" }) => reason === "Killing" && /liveness|startup/.test(message),
  );
  return kill && (probeFailure(events, /^(?:Liveness|Startup)/) ?? kill.message);
}

export function probeFailure(events: readonly Event[], kind: RegExp): string | undefined {
  return events.findLast(({ reason, message = "" }) => reason === "Unhealthy" && kind.test(message))
    ?.message;
}

/** During the back-off, some kubelets have the registry's error only in an event. */
export function pullFailure(events: readonly Event[], { image }: Container): Event | undefined {
  return events.findLast(({ message }) => message?.startsWith(`Failed to pull image "${image}"`));
}

export function messageOf({ message, reason }: Event): string {
  return message ?? reason ?? "";
}
