import { isApiError } from "@sagong/api";
import { errorText } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";

/** The HTTP status and the text of an error. A status below 500 is a refusal. */
export function describeFailure(error: unknown): {
  readonly status: number;
  readonly message: string;
} {
  if (isApiError(error)) return { status: error.code, message: error.message };
  if (error instanceof ConnectionError) return { status: 502, message: error.message };
  return { status: error instanceof ObjectError ? 400 : 500, message: errorText(error) };
}
