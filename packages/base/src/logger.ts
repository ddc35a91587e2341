/**
 * Structured logs: a constant sentence and fields, never formatted text.
 *
 * - `debug`: details for a person who follows the code; off by default.
 * - `info`: a change of state that an operator may want to know (became leader, pod started).
 * - `warn`: something failed and is being retried or worked around.
 * - `error`: something failed and a person must look at it.
 */
import { isError } from "./is-error.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";

export type LogValue = string | number | bigint | boolean | undefined | null;
export type LogFields = Readonly<Record<string, LogValue>>;

export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Returns a logger that adds `fields` to each of its lines. */
  with(fields: LogFields): Logger;
}

export const LOG_LEVELS: readonly LogLevel[] = ["debug", "info", "warn", "error"];

export interface LogRecord {
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: LogFields;
}

/** Creates a logger that passes records at or above `level` to `sink`. */
export function createLogger(level: LogLevel, sink: (record: LogRecord) => void): Logger {
  const least = LOG_LEVELS.indexOf(level);
  const make = (base: LogFields): Logger => {
    const at = (own: LogLevel) => {
      const enabled = LOG_LEVELS.indexOf(own) >= least;
      return (message: string, fields?: LogFields): void => {
        if (enabled) sink({ level: own, message, fields: fields ? { ...base, ...fields } : base });
      };
    };
    return {
      debug: at("debug"),
      info: at("info"),
      warn: at("warn"),
      error: at("error"),
      with: (fields) => make({ ...base, ...fields }),
    };
  };
  return make({});
}

/** A logger that drops everything, for tests that do not check logs. */
export const silentLogger: Logger = createLogger("error", () => {});

const MAX_OBJECT_TEXT_LENGTH = 1_000;

/** The text of an unknown thrown value, for a log field. */
export function errorText(error: unknown): string {
  if (isError(error)) return error.message;
  if (typeof error !== "object" || error === null) return String(error);
  if ("message" in error && typeof error.message === "string") return error.message;
  const isPlain =
    typeof error.toString !== "function" || error.toString === Object.prototype.toString;
  if (!isPlain) return (error as { toString(): string }).toString(); // The method is the object's own.
  // Only the first level is shown: deeper ones may be circular, or hold a request with its credentials.
  const fields = Object.entries(error).map(
    ([key, value]) =>
      `${key}: ${typeof value === "object" && value !== null ? "…" : String(value)}`,
  );
  return `{ ${fields.join(", ")} }`.slice(0, MAX_OBJECT_TEXT_LENGTH);
}
