/**
 * Rewords the server's refusal of an object that a user wrote. The server's own message may show a
 * patch, which the user did not write. It names neither the object nor the file. Pure.
 */
import { ApiError, isApiError } from "@sagong/api";
import type { ManifestTarget } from "./manifest-target.ts";
import { withContext } from "./object-error.ts";

export interface WrittenObject extends Pick<ManifestTarget, "name" | "object"> {
  readonly resource: Pick<ManifestTarget["resource"], "kind" | "version">;
}

/** Returns the error to show. `context` is the attempted action, as for `withContext()`. */
export function explainRefusal(error: unknown, written: WrittenObject, context?: string): unknown {
  const fault = refusalReason(error, written);
  if (fault === undefined || !isApiError(error))
    return context === undefined ? error : withContext(error, context);
  return new ApiError(error.reason, context === undefined ? fault : `${context}: ${fault}`);
}

/** The reworded reason for a refused patch or for missing quotes. Undefined for other errors. */
export function refusalReason(
  error: unknown,
  { resource: { kind, version }, name, object }: WrittenObject,
): string | undefined {
  const why = patchFault(error);
  const message = why ?? (isApiError(error, "BadRequest") ? error.message : "");
  const { type, field } = UNQUOTED.exec(message)?.groups ?? {};
  if (field === undefined)
    return (
      why && `${kind} "${name}" in version "${version}" cannot be handled as a ${kind}: ${why}`
    );
  const start = `${kind} "${name}" is invalid: ${field} is`;
  const advice = "expected text: put the value in quotes";
  // The number is not shown, because it may be a password.
  if (type === "number") return `${start} a number, ${advice}`;
  const value = booleanAt(object, `.${field}`);
  return `${start} ${value === undefined ? "a boolean" : `the boolean ${value}`}, ${advice}, because YAML reads yes, no, on and off as booleans`;
}

/** Keys may contain dots, so the path cannot be split. */
function booleanAt(tree: unknown, path: string): boolean | undefined {
  if (typeof tree !== "object" || tree === null)
    return path === "" && typeof tree === "boolean" ? tree : undefined;
  for (const [key, inner] of Object.entries(tree)) {
    const step = Array.isArray(tree) ? `[${key}]` : `.${key}`;
    const found = path.startsWith(step) ? booleanAt(inner, path.slice(step.length)) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

function patchFault(error: unknown): string | undefined {
  if (!isApiError(error, "Invalid") || error.details?.kind) return undefined;
  // Ignores the extra cause in which a transaction reports the request index.
  const causes = error.details?.causes?.filter(({ field = "" }) => !field.startsWith("requests["));
  const [cause, ...others] = causes ?? [];
  if (cause?.field !== "patch" || others.length > 0) return undefined;
  return REFUSED_PATCH.exec(cause.message ?? "")?.groups?.["why"];
}

/** Server message for an invalid patch. The patch is a quoted string with escaped quotes. */
const REFUSED_PATCH = /^Invalid value: "(?:[^"\\]|\\.)*": (?<why>.+)$/s;
const UNQUOTED =
  /cannot unmarshal (?<type>bool|number) into Go struct field \w+\.(?<field>.+) of type string$/;
