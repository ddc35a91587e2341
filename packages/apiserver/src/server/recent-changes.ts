/**
 * Lists what people and programs have changed, latest first, with each object before and after.
 *
 *   GET /sagong/changes[?namespace=shop][&since=10m][&user=ann][&resource=deployments.apps]
 *                      [&limit=100][&before=REVISION][&bookkeeping=true]
 *
 * The answer has only objects that the user may list, and no values of secrets. While there may be
 * older changes, its field `next` is the value of `before` for the next page. The bookkeeping
 * of releases is only listed on request, or for one `resource`.
 */
import {
  ApiError,
  hideChangedValues,
  isApiError,
  isSecret,
  type KubeObject,
  methodNotAllowed,
  qualifiedResource,
} from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { releasePartOf } from "@sagong/api/extensions";
import { changedFields } from "@sagong/api/patch";
import { encodeUtf8 } from "@sagong/base";
import type { FoundWrite } from "../history/find-writes.ts";
import { formatTimeToSeconds, parseMoment } from "../history/moment.ts";
import type { HistoryReader } from "../history/past.ts";
import { PastStorage } from "../history/past-storage.ts";
import { ResponseSizeBudget } from "../limits/answer-budget.ts";
import type { Registry } from "../registry/registry.ts";
import { withResourceVersion } from "../storage/cached-object.ts";
import { fromStored } from "../storage/stored-form.ts";
import { jsonListParts, sendBodyParts } from "./http-exchange.ts";
import { type KeyPlace, ReadableKeys } from "./readable-keys.ts";
import { parseIntegerParameter, type ResourceCall } from "./resource-request.ts";
import type { ApiServerDependencies } from "./server-parts.ts";

const SHOWN_CHANGES = 100;
/** Writes whose objects one request reads. Many may have changed only a status. */
const MAX_EXAMINED = 1_000;

type ChangesCall = Pick<ResourceCall, "request" | "response" | "signal" | "url" | "user">;

/** Sends the response, or rejects with `ApiError`. */
export async function sendRecentChanges(
  { request, response, signal, url, user }: ChangesCall,
  { past, registry, clock }: Pick<ApiServerDependencies, "clock" | "past" | "registry">,
): Promise<void> {
  if (!past) throw new ApiError("NotImplemented", "this server keeps no history");
  if (request.method !== "GET") throw methodNotAllowed();
  const text = (name: string): string | undefined => url.searchParams.get(name) || undefined;
  const [namespace, author, type] = [text("namespace"), text("user"), text("resource")];
  const hasBookkeeping = type !== undefined || text("bookkeeping") === "true";
  const limit = parseIntegerParameter(url, "limit") || SHOWN_CHANGES;
  const before = parseIntegerParameter(url, "before") ?? Infinity;
  const { after, sinceMs, gap } = await resolveStart(text("since"), past, clock.wallMs());
  const keys = new ReadableKeys(registry, user);
  const isWanted = (key: string): boolean => {
    const place = keys.locate(key);
    if (!place || (type !== undefined && qualifiedResource(place.kind) !== type)) return false;
    return namespace === undefined || place.scope === namespace;
  };
  const budget = new ResponseSizeBudget();
  const encoded: Uint8Array[] = [];
  let [examined, last, isFull] = [0, before, false];
  let next: number | undefined;
  for await (const write of past.listWrites({ after, before, isWanted })) {
    if (signal.aborted) throw new ApiError("Timeout", "the request was cancelled");
    if ((author !== undefined && write.user !== author) || (write.ms ?? sinceMs) < sinceMs)
      continue;
    const place = keys.locate(write.key);
    if (!place || write.version < (await keys.firstReadableVersion(place))) continue;
    // A page ends between two revisions.
    const isNewRevision = write.version !== last;
    const bytes = await encodeChange(write, place, { past, registry, hasBookkeeping });
    const isPageOver = examined++ >= MAX_EXAMINED || (bytes && (isFull || encoded.length >= limit));
    if (isNewRevision && isPageOver) {
      next = last;
      break;
    }
    last = write.version;
    if (!bytes) continue;
    encoded.push(bytes);
    isFull = !budget.take(bytes.length);
  }
  const parts = jsonListParts({ next, gap }, "changes", encoded);
  await sendBodyParts(response, { code: 200, parts, request });
}

interface ListStart {
  readonly after: number;
  readonly sinceMs: number;
  /** Says when the history begins, if that is later than requested. */
  readonly gap?: string;
}

async function resolveStart(
  since: string | undefined,
  past: HistoryReader,
  nowMs: number,
): Promise<ListStart> {
  if (since === undefined) return { after: 0, sinceMs: 0 };
  const asked = parseMoment(since, nowMs);
  // The revision of a time may be too early, if another server has not stored its notes yet.
  const sinceMs = "ms" in asked ? asked.ms : 0;
  const found = await findRevision(since, past);
  if (typeof found === "number") return { after: found, sinceMs };
  // Nothing is missing if the history goes back to the store's first revision.
  const isWhole = typeof (await findRevision("1", past)) === "number";
  return { after: 0, sinceMs, ...(!isWhole && { gap: found.message }) };
}

/** The revision of a moment, or the error that says when the history begins. */
async function findRevision(when: string, past: HistoryReader): Promise<number | ApiError> {
  try {
    return (await past.resolveMoment(when)).revision;
  } catch (error) {
    if (isApiError(error, "Expired")) return error;
    throw error;
  }
}

interface ChangeSource {
  readonly past: HistoryReader;
  readonly registry: Registry;
  readonly hasBookkeeping: boolean;
}

/** Undefined if the write changed only the status, only continued a deletion, or is left out. */
async function encodeChange(
  { key, version, ms, user }: FoundWrite,
  { kind, namespace, name }: KeyPlace,
  { past, registry, hasBookkeeping }: ChangeSource,
): Promise<Uint8Array | undefined> {
  const read = async (revision: number): Promise<KubeObject | undefined> => {
    const found = await registry.versionedViewOf(kind, new PastStorage(past, revision)).get(key);
    return found && fromStored(kind, withResourceVersion(found).object);
  };
  await registry.pause();
  const [was, stored] = await Promise.all([read(version - 1), read(version)]);
  // A deletion is listed once, at its request.
  if (was?.metadata.deletionTimestamp !== undefined) return undefined;
  const is = stored?.metadata.deletionTimestamp === undefined ? stored : undefined;
  if (was && is ? changedFields(was, is).length === 0 : !was && !is) return undefined;
  if (!hasBookkeeping && isBookkeeping(kind.kind, was, is)) return undefined;
  const { before, after: object } = isSecret(was ?? is)
    ? hideChangedValues(was, is)
    : { before: was, after: is };
  const { group, resource: plural, namespaced } = kind;
  const resource = { group, version: kind.version, resource: plural, kind: kind.kind, namespaced };
  const time = ms === undefined ? undefined : formatTimeToSeconds(ms);
  const change = { resource, namespace, name, revision: version, time, user, before, object };
  return encodeUtf8(writeJson(change));
}

/** A numbered copy that is changed or deleted can break pods, so only its creation counts. */
function isBookkeeping(
  kind: string,
  was: KubeObject | undefined,
  is: KubeObject | undefined,
): boolean {
  const object = was ?? is;
  const part = object && releasePartOf(kind, object);
  return part === "record" || part === "helm-record" || (part === "copy" && !was);
}
