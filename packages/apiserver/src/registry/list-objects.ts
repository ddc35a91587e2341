/**
 * Lists a resource, completely or in pages. The list comes from the watch cache. If the client
 * wants the latest version, the cache first catches up with the store. If the cache no longer has
 * the requested version, the list comes from the store. All pages of a list have the same version.
 */
import {
  badRequest,
  invalidOptions,
  NO_PAUSE,
  type Pause,
  runWithPauses,
  versionTooLarge,
} from "@sagong/api";
import type { ListMeta } from "@sagong/api/gen/meta-v1";
import type { KindDefinition } from "@sagong/api/kinds";
import { FieldErrors } from "@sagong/api/validation";
import { CachedObject } from "../storage/cached-object.ts";
import { objectKey, resourcePrefix } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import type { WatchedValue } from "../storage/watch-broadcaster.ts";
import type { CacheList, WatchCache } from "../storage/watch-cache.ts";
import { decodeContinue, encodeContinue, expiredPageError } from "./continue-token.ts";
import {
  findWatchedValue,
  type ListSelection,
  type SelectionPredicate,
  selectionPredicate,
  selectItems,
  parseResourceVersion,
} from "./selection-predicate.ts";
import { REACH_LIMIT_MS } from "./watch-objects.ts";

export interface ListQuery extends ListSelection {
  /**
   * Undefined or "" means the latest version, and "0" means any available version. Any other value
   * is the minimum version, or the exact version if the match is `Exact`.
   */
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: string | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  /** Whether `Registry.list` decodes an item at each access. For callers that read each item once. */
  readonly isLazy?: boolean | undefined;
}

export interface ListedObjects {
  readonly items: readonly CachedObject[];
  readonly version: number;
  readonly next: string | undefined;
  /** Number of items after this page; undefined if they were not counted. */
  readonly remaining: number | undefined;
}

export function listMetadata({ version, next, remaining }: ListedObjects): ListMeta {
  return {
    resourceVersion: String(version),
    ...(next === undefined ? {} : { continue: next }),
    ...(remaining === undefined ? {} : { remainingItemCount: remaining }),
  };
}

export interface ListDependencies {
  readonly storage: Storage;
  readonly cache: WatchCache;
  /** Lets other requests run between steps. Default: a list never pauses. */
  readonly pause?: Pause;
  /**
   * Rejects if the reader may not see objects at this old version. By default, every reader may see
   * them.
   */
  readonly checkVisible?: (version: number) => Promise<void>;
}

/** Minimum number of keys per read if a selector may exclude many of them. */
const SELECTED_PAGE_KEYS = 1_000;

export async function listObjects(
  resource: KindDefinition,
  query: ListQuery,
  { storage, cache, checkVisible, pause = NO_PAUSE }: ListDependencies,
): Promise<ListedObjects> {
  checkQuery(query);
  const { namespace, resourceVersion = "", resourceVersionMatch: match = "", limit } = query;
  const prefix = resourcePrefix(resource, namespace);
  const matches = selectionPredicate(resource, query);
  const version = parseResourceVersion(resourceVersion);
  const token = query.continue ? decodeContinue(prefix, query.continue) : undefined;
  const page: PageRequest = {
    resource,
    prefix,
    after: token?.after,
    // Like in kube-apiserver, "0" returns the whole list.
    limit: resourceVersion === "0" ? undefined : limit,
    matches,
    watched: findWatchedValue(resource, query),
    pause,
    isSelected: Boolean(query.labelSelector) || Boolean(query.fieldSelector),
  };
  // With a limit, the version is exact, because the following pages must have the same version.
  const isExact = match === "Exact" || (match === "" && limit !== undefined);
  const exact = token ? token.version : isExact && version > 0 ? version : undefined;
  if (exact !== undefined) {
    const listed = await listAtExactVersion(exact, page, {
      storage,
      cache,
      isPage: Boolean(token),
    });
    if (listed.items.length > 0) await checkVisible?.(listed.version);
    return listed;
  }
  const isConsistent = resourceVersion === "" || token !== undefined;
  if (isConsistent && !(await cache.catchUp())) return listStored(page, { storage });
  if (version > 0) await cache.waitForVersion(version, REACH_LIMIT_MS);
  return selectPage(await cache.list(page), page);
}

interface PageRequest {
  readonly resource: KindDefinition;
  readonly prefix: string;
  readonly after: string | undefined;
  readonly limit: number | undefined;
  readonly matches: SelectionPredicate;
  readonly watched: WatchedValue | undefined;
  readonly pause: Pause;
  readonly isSelected: boolean;
}

/** The list at exactly `version`. It comes from the cache if nothing has changed since. */
async function listAtExactVersion(
  version: number,
  page: PageRequest,
  { storage, cache, isPage }: ListDependencies & { readonly isPage: boolean },
): Promise<ListedObjects> {
  const { prefix, after = "" } = page;
  if (version > cache.version) {
    const latest = await storage.currentVersion();
    if (version > latest) throw versionTooLarge(version, latest);
  }
  try {
    const same = cache.listAsOf(version, page);
    if (!same) return await listStored(page, { storage, version });
    // If the version is compacted, the client must get that error, even though the cache could answer.
    await storage.list(prefix, { version, limit: 1 });
    return await selectPage(same, page);
  } catch (error) {
    throw isPage ? expiredPageError(error, prefix, after) : error;
  }
}

async function selectPage(
  { items: all, version }: CacheList,
  { resource, prefix, limit, matches, pause, isSelected }: PageRequest,
): Promise<ListedObjects> {
  const { items, taken } = await runWithPauses(selectItems(all, matches, limit), pause);
  const left = all.length - taken;
  const last = all[taken - 1];
  if (left === 0 || !last) return { items, version, next: undefined, remaining: undefined };
  const { namespace, name = "" } = last.object.metadata;
  const next = encodeContinue(prefix, { version, after: objectKey(resource, { namespace, name }) });
  return { items, version, next, remaining: isSelected ? undefined : left };
}

/** Reads the list from the store, at `version` or the current one. */
async function listStored(
  { prefix, limit = Infinity, matches, pause, isSelected, ...page }: PageRequest,
  { storage, version = 0 }: { readonly storage: Storage; readonly version?: number },
): Promise<ListedObjects> {
  const items: CachedObject[] = [];
  let { after } = page;
  let at = version;
  for (;;) {
    // Without a selector, every key is part of the result, so only the needed keys are read.
    const keys = isSelected ? Math.max(limit, SELECTED_PAGE_KEYS) : limit;
    const range = { after, version: at, limit: keys === Infinity ? undefined : keys };
    const read = await storage.list(prefix, range);
    at = read.version;
    const selection = selectItems(read.items, matches, limit - items.length);
    const { items: selected, taken } = await runWithPauses(selection, pause);
    for (const stored of selected) items.push(new CachedObject(stored));
    after = read.items[taken - 1]?.key ?? after;
    const isMore = read.more || taken < read.items.length;
    if (items.length < limit && isMore) continue;
    const next =
      isMore && after !== undefined ? encodeContinue(prefix, { version: at, after }) : undefined;
    const remaining = isSelected || !isMore ? undefined : read.remaining;
    return { items, version: at, next, remaining };
  }
}

/** Validates the ListOptions of a list like apimachinery. Throws `ApiError`. */
function checkQuery(query: ListQuery): void {
  const { resourceVersionMatch: match = "", resourceVersion: version = "" } = query;
  if (query.continue && version !== "" && version !== "0")
    throw badRequest("specifying resource version is not allowed when using continue");
  if (match === "") return;
  const errors = new FieldErrors();
  const forbidden = (why: string): void => errors.forbidden("resourceVersionMatch", why);
  if (version === "")
    forbidden("resourceVersionMatch is forbidden unless resourceVersion is provided");
  if (query.continue) forbidden("resourceVersionMatch is forbidden when continue is provided");
  if (match !== "Exact" && match !== "NotOlderThan")
    errors.notSupported("resourceVersionMatch", match, ["Exact", "NotOlderThan", ""]);
  if (match === "Exact" && version === "0")
    forbidden('resourceVersionMatch "exact" is forbidden for resourceVersion "0"');
  if (errors.causes.length > 0) throw invalidOptions("ListOptions", errors.causes);
}
