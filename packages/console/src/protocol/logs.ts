/** The logs of all pods of an object, in one stream. */
import type { ObjectLocation } from "./objects.ts";

export interface LogLine {
  /** The time in RFC 3339 format with nanoseconds, so that sorting the strings sorts by time. */
  readonly time: string;
  readonly pod: string;
  readonly container: string;
  readonly text: string;
}

export interface LogsRequest {
  readonly place: ObjectLocation;
  /** The time of the latest line that the page has, by `POD/CONTAINER`. */
  readonly after: Readonly<Record<string, string>>;
}

export interface LogsUpdate {
  /** New lines. Lines from different containers may overlap in time. */
  readonly lines: readonly LogLine[];
  /** The reason why no more lines follow. Null while they do. */
  readonly end?: "past" | "deleted" | null;
  /** Reasons why lines are missing. They replace the earlier ones. */
  readonly missing?: readonly string[];
}
