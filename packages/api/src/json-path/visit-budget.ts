/** Limits the work of a template by the size of its document. Each `..` or union can multiply the matches. */
import { JsonPathError } from "./parse-json-path.js";

/** Visits that are always allowed. Most templates need fewer, so the document is never counted. */
const FREE_VISITS = 10_000;
/** Further visits for each value of the document. A path with `..` needs three. */
const VISITS_PER_VALUE = 100;

export class VisitBudget {
  readonly #document: unknown;
  #visits = 0;
  #limit: number | undefined;

  constructor(document: unknown) {
    this.#document = document;
  }

  /** Throws `JsonPathError` above the limit. */
  spend(visits: number): void {
    this.#visits += visits;
    if (this.#visits <= FREE_VISITS) return;
    this.#limit ??= FREE_VISITS + VISITS_PER_VALUE * countValues(this.#document);
    if (this.#visits <= this.#limit) return;
    throw new JsonPathError(
      `error executing jsonpath: it visits more than ${this.#limit} values, expected at most ${VISITS_PER_VALUE} visits for each value of the object`,
    );
  }
}

function countValues(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce((sum: number, item) => sum + countValues(item), 1);
}
