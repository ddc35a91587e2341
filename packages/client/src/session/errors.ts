/**
 * Error messages of commands about objects, in kubectl's format. Errors of the client are printed
 * as `error: …`, those of the API server as `Error from server (Reason): …`. For an invalid object,
 * each field gets its own line.
 */
import { ApiError } from "@sagong/api";
import { hasCode } from "@sagong/base";
import { ObjectError } from "../objects/object-error.ts";
import { ConnectionError, SignInError } from "../rest/connection-error.ts";

/** An error of a command. The message is one sentence without a prefix. */
export class CommandError extends ObjectError {
  override readonly name: string = "CommandError";
}

/**
 * The error for a command that accepts no arguments but got some. For a file name, suggests `flag`.
 */
export function unexpectedArgumentsError(
  words: readonly string[],
  flag: string = "-f",
): CommandError {
  const file = words.find((word) => /\.(?:ya?ml|json)$/i.test(word));
  const advice = file === undefined ? "" : ` (did you mean ${flag} ${file}?)`;
  return new CommandError(`Unexpected args: [${words.join(" ")}]${advice}`);
}

/** Makes the process end with the exit code of a program that it ran. An empty `message` prints nothing. */
export class ExitCodeError extends Error {
  override readonly name: string = "ExitCodeError";
  readonly code: number;

  constructor(code: number, message: string = `command terminated with exit code ${code}`) {
    super(message);
    this.code = code;
  }
}

/** Several errors of one command, which are printed separately. */
export class CommandErrors extends Error {
  override readonly name: string = "CommandErrors";
  readonly errors: readonly unknown[];

  constructor(errors: readonly unknown[]) {
    super(errors.map((one) => errorLine(one)).join("; "));
    this.errors = errors;
  }
}

/**
 * Throws a single error unchanged, and combines several errors into one. Does nothing if there are
 * no errors.
 */
export function throwAll(errors: readonly unknown[]): void {
  if (errors.length === 1) throw errors[0];
  if (errors.length > 1) throw new CommandErrors(errors);
}

/** The error's text without a final newline. Only errors with several parts have several lines. */
export function errorLine(error: unknown, prefix: string = "error: "): string {
  if (error instanceof CommandErrors)
    return error.errors.map((one) => errorLine(one, prefix)).join("\n");
  if (error instanceof ApiError) return apiErrorLine(error);
  if (error instanceof SignInError) return `${prefix}${error.message}`;
  if (error instanceof ConnectionError) return connectionLine(error);
  if (error instanceof ExitCodeError) return error.message;
  return `${prefix}${error instanceof Error ? error.message : String(error)}`;
}

function apiErrorLine(error: ApiError): string {
  const { details, message, reason } = error;
  const causes = details?.causes ?? [];
  if (reason !== "Invalid" || causes.length === 0) {
    return `Error from server (${reason}): ${message}`;
  }
  const lines = [...new Set(causes.map((cause) => `${cause.field ?? ""}: ${cause.message ?? ""}`))];
  const intro = `The ${details?.kind ?? "object"} "${details?.name ?? ""}" is invalid: `;
  return lines.length === 1
    ? `${intro}${lines[0]}`
    : [intro, ...lines.map((line) => `* ${line}`)].join("\n");
}

function connectionLine(error: ConnectionError): string {
  const { cause } = error;
  if (!hasCode(cause, "ECONNREFUSED") || !("address" in cause)) {
    return `Unable to connect to the server: ${error.message}`;
  }
  const place = `${String(cause.address)}:${"port" in cause ? String(cause.port) : ""}`;
  return `The connection to the server ${place} was refused - did you specify the right host or port?`;
}
