/**
 * Builds the response for `/sagong/history/…/NAME`: as many of an object's latest changes as fit.
 * Clients page with `?before=latest` or `?before=REVISION`. To get the next older page, they pass
 * the response's `next` as `before`. Without `before`, the request is refused if the response does
 * not fit.
 */
import type { KubeObject, Pause } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { MAX_ANSWER_BYTES } from "@sagong/api/limits";
import { encodeUtf8 } from "@sagong/base";
import type { PageQuery } from "../history/history-page.ts";
import { formatTimeToSeconds } from "../history/moment.ts";
import type { ObjectChange, ObjectHistory } from "../history/past.ts";
import { ResponseSizeBudget, responseTooLargeError } from "../limits/answer-budget.ts";
import type { StorageEntry } from "../storage/storage.ts";
import { jsonListParts } from "./http-exchange.ts";
import type { RequestUrl } from "./request-info.ts";
import { parseIntegerParameter } from "./resource-request.ts";

/** Default limit on how many changes an object's history shows, latest first. */
const SHOWN_CHANGES = 500;

export interface HistoryQuery extends PageQuery {
  /** Whether the client reads further pages. */
  readonly isPaged: boolean;
}

/** Throws `ApiError` BadRequest. */
export function historyQuery(url: RequestUrl): HistoryQuery {
  const text = url.searchParams.get("before");
  return {
    isPaged: text !== null,
    before: (text === "latest" ? undefined : parseIntegerParameter(url, "before")) ?? Infinity,
    limit: parseIntegerParameter(url, "limit") || SHOWN_CHANGES,
    maxBytes: MAX_ANSWER_BYTES,
  };
}

interface HistoryResponseDependencies {
  /** Converts a version from the history to the form that clients see. */
  readonly objectOf: (stored: StorageEntry | undefined) => KubeObject | undefined;
  readonly pause: Pause;
}

/** Rejects with `ApiError` RequestEntityTooLarge. */
export async function encodeHistoryResponse(
  { first, changes, next, isFull }: ObjectHistory,
  { isPaged }: HistoryQuery,
  { objectOf, pause }: HistoryResponseDependencies,
): Promise<Iterable<Uint8Array>> {
  const budget = new ResponseSizeBudget();
  /** The encoded changes, latest first. */
  const encoded: Uint8Array[] = [];
  let start: ObjectChange | undefined;
  for (const change of changes.toReversed()) {
    await pause();
    const { version: revision, ms, user, after } = change;
    const time = ms === undefined ? undefined : formatTimeToSeconds(ms);
    const bytes = encodeUtf8(writeJson({ revision, time, user, object: objectOf(after) }));
    if (!budget.take(bytes.length) && start) break;
    encoded.push(bytes);
    start = change;
  }
  const omitted = changes.at(-1 - encoded.length);
  if (!isPaged && (omitted || isFull)) {
    throw responseTooLargeError(
      `expected ?limit=${encoded.length} or less, or pages: ?before=latest, then ?before= with the field "next" of each answer`,
    );
  }
  const head = {
    first: objectOf(omitted ? omitted.after : first),
    next: omitted ? start?.version : next,
  };
  return jsonListParts(head, "changes", encoded.toReversed());
}
