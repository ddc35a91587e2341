/** The facts of an event as fields, so that no program has to read the event's message. Pure. */
import { recordOrEmpty, tryParseJson } from "@sagong/base";
import type { Event } from "../gen/core-v1.ts";

/** Annotation of an Event, with `EventDetails` as JSON. */
export const EVENT_DETAILS = "sagong.dev/details";

export interface EventDetails {
  /** A finer reason than the event's, which must stay the one that Kubernetes gives. */
  readonly cause?: string | undefined;
  /** The field of the object that is at fault. */
  readonly field?: string | undefined;
  /** The path that a volume needs, the kind of file that is expected there, and the claim. */
  readonly path?: string | undefined;
  readonly expected?: string | undefined;
  readonly claim?: string | undefined;
  /** The port and address on which another program listens. */
  readonly port?: string | undefined;
  readonly address?: string | undefined;
  /** That program's pod as `NAMESPACE/NAME`, and its process if the cluster does not run it. */
  readonly pod?: string | undefined;
  readonly process?: string | undefined;
  /** The Secret that the event is about, and the message without that Secret's name. */
  readonly secret?: string | undefined;
  readonly text?: string | undefined;
}

/** Empty for the events of other components, and for a damaged annotation. */
export function eventDetailsOf(event: Pick<Event, "metadata"> | undefined): EventDetails {
  const all = recordOrEmpty(tryParseJson(event?.metadata.annotations?.[EVENT_DETAILS] ?? "{}"));
  return Object.fromEntries(Object.entries(all).filter(([, one]) => typeof one === "string"));
}

export function eventDetailsAnnotations(details: EventDetails): Readonly<Record<string, string>> {
  return { [EVENT_DETAILS]: JSON.stringify(details) };
}
