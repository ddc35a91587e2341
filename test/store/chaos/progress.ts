/** Progress output of a run: one line per fault, and on a terminal also the current fault. */

export interface Progress {
  /** Prints a permanent line. */
  line(text: string): void;
  /** Shows the current activity. The next line or status replaces it. */
  status(text: string): void;
}

export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

const DEFAULT_COLUMNS = 80;
const CLEAR_LINE = "\r\x1b[K";

/**
 * Writes progress to a stream. Without a terminal it writes only lines. `nowMs` is the time since
 * the start of the run.
 */
export function streamProgress(stream: ProgressStream, nowMs: () => number): Progress {
  const addTimestamp = (text: string): string =>
    `${(nowMs() / 1000).toFixed(1).padStart(7)} s  ${text}`;
  const clear = stream.isTTY === true ? CLEAR_LINE : "";
  return {
    line: (text) => void stream.write(`${clear}${addTimestamp(text)}\n`),
    status: (text) => {
      if (stream.isTTY !== true) return;
      // A line that wraps could not be removed again. Some terminals report zero columns.
      const { columns = 0 } = stream;
      const width = (columns > 0 ? columns : DEFAULT_COLUMNS) - 1;
      stream.write(clear + addTimestamp(text).slice(0, width));
    },
  };
}
