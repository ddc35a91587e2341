/** The logs of all pods of an object, in one stream. */

export interface LogLine {
  /** The time in RFC 3339 format with nanoseconds, so that sorting the strings sorts by time. */
  readonly time: string;
  readonly pod: string;
  readonly container: string;
  readonly text: string;
}
