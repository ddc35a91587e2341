/** Describes an error of an operator's own code. Pure. */
import { errorText, isError } from "@sagong/base";

/** Maximum number of causes. A chain of causes may be a ring. */
const MAX_CAUSES = 5;

/** For example `fetch failed: connect ECONNREFUSED 127.0.0.1:80`. */
export function errorWithCauses(error: unknown): string {
  const parts: string[] = [];
  let next = error;
  for (let depth = 0; depth <= MAX_CAUSES; depth++) {
    const text = ownText(next);
    if (text !== "" && !parts.some((part) => part.includes(text))) parts.push(text);
    next = isError(next) ? next.cause : undefined;
    if (!isError(next) && typeof next !== "string") break;
  }
  return parts.join(": ");
}

/** A failed connection to a host with several addresses has no message, but one error for each. */
function ownText(error: unknown): string {
  const inner = error instanceof AggregateError ? error.errors.map(errorText).join(", ") : "";
  return [errorText(error), inner].filter((text) => text !== "").join(": ");
}
