/** PodLogOptions (core/v1) from the query of a URL, with kube-apiserver's error messages. */
import { badRequest, invalid } from "./api-status.ts";
import { parseQueryBoolean, type Query } from "./query-value.ts";
import { FieldErrors } from "./validation/field-errors.ts";

export interface LogOptions {
  readonly follow: boolean;
  readonly previous: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly sinceSeconds: number | undefined;
  /** A time in RFC 3339 format. */
  readonly sinceTime: string | undefined;
  readonly limitBytes: number | undefined;
  readonly stream: LogStream;
}

export type LogStream = (typeof STREAMS)[number];

const STREAMS = ["All", "Stderr", "Stdout"] as const;

/**
 * Parses the options. Throws `ApiError`: BadRequest if a value has the wrong type, Invalid if it is
 * out of range.
 */
export function parseLogOptions(query: Query, pod: string): LogOptions {
  const sinceTime = query.get("sinceTime") ?? undefined;
  if (sinceTime !== undefined && Number.isNaN(Date.parse(sinceTime))) {
    throw badRequest(`sinceTime: Invalid value: "${sinceTime}": must be an RFC 3339 time`);
  }
  const stream = query.get("stream") ?? "All";
  const options: LogOptions = {
    follow: parseQueryBoolean(query.get("follow")),
    previous: parseQueryBoolean(query.get("previous")),
    timestamps: parseQueryBoolean(query.get("timestamps")),
    tailLines: parseIntegerParameter(query, "tailLines"),
    sinceSeconds: parseIntegerParameter(query, "sinceSeconds"),
    sinceTime,
    limitBytes: parseIntegerParameter(query, "limitBytes"),
    stream: STREAMS.find((one) => one === stream) ?? "All",
  };
  const errors = new FieldErrors();
  validateLogOptions(options, errors);
  if (options.stream !== stream) errors.notSupported("stream", stream, STREAMS);
  if (errors.causes.length === 0) return options;
  throw invalid({ group: "", kind: "PodLogOptions" }, pod, errors.causes);
}

function validateLogOptions(
  { tailLines, sinceSeconds, sinceTime, limitBytes }: LogOptions,
  errors: FieldErrors,
) {
  if (tailLines !== undefined && tailLines < 0)
    errors.invalid("tailLines", tailLines, "must be greater than or equal to 0");
  if (limitBytes !== undefined && limitBytes < 1)
    errors.invalid("limitBytes", limitBytes, "must be greater than 0");
  if (sinceSeconds === undefined) return;
  if (sinceTime !== undefined)
    errors.forbidden("", "at most one of `sinceTime` or `sinceSeconds` may be specified");
  else if (sinceSeconds < 1) errors.invalid("sinceSeconds", sinceSeconds, "must be greater than 0");
}

function parseIntegerParameter(query: Query, name: string): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  if (/^[+-]?\d{1,19}$/.test(text)) return Number(text);
  throw badRequest(`${name}: Invalid value: "${text}": must be a whole number`);
}
