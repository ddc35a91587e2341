import { matchesPath } from "./match-path.ts";
import type { Entry, FieldMatch, Route } from "./route.ts";

export interface RoutedRequest {
  readonly entry: Entry;
  /** Host in lower case, without a port. */
  readonly host: string;
  readonly method: string;
  /** Normalized path (`request-path.ts`), without the query. */
  readonly path: string;
  /** Returns the first value of a query parameter. */
  query(name: string): string | undefined;
  header(name: string): string | undefined;
}

/** Whether a request has the path, method, headers and query parameters that a route asks for. */
export function matchesRequest(route: Route, request: RoutedRequest): boolean {
  return matchesPath(route.match.path, request.path) && matchesFields(route, request);
}

/** Whether everything but the path matches. */
export function matchesFields({ match }: Route, request: RoutedRequest): boolean {
  if (match.method !== undefined && match.method !== request.method) return false;
  if (!match.headers.every((field) => matchesFieldValue(field, request.header(field.name))))
    return false;
  return match.query.every((field) => matchesFieldValue(field, request.query(field.name)));
}

function matchesFieldValue({ value, pattern }: FieldMatch, given: string | undefined): boolean {
  return pattern ? given !== undefined && pattern(given) : given === value;
}
