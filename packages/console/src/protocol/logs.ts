/** The logs of all pods of an object, in one stream. */

export interface LogLine {
  /** The time in RFC 3339 format with nanoseconds, so that sorting the strings sorts by time. */
  readonly time: string;
  readonly pod: string;
  readonly container: string;
  readonly text: string;
}

/** The time of the latest line that a page has, by `POD/CONTAINER`. */
export type LogPositions = Readonly<Record<string, string>>;

/** The reason why no more lines follow: they are from a past moment, or their object is deleted. */
export type LogEnd = "past" | "deleted";
