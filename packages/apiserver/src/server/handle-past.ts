/**
 * Reads past states of objects. The user needs the same rights as for the present state, and can
 * read back to the creation of the namespace (registry/visible-versions.ts). Past values of Secrets
 * need a right of their own (history/past-secrets.ts).
 */
import {
  ApiError,
  forbidden,
  type KubeObject,
  methodNotAllowed,
  notFound,
  notServedError,
  runWithPauses,
  SECRETS,
  type ServedDefinition,
} from "@sagong/api";
import { type KindDefinition, NAMESPACE, type Verb } from "@sagong/api/kinds";
import type { Clock } from "@sagong/base";
import { formatTimeToSeconds } from "../history/moment.ts";
import type { HistoryReader } from "../history/past.ts";
import { createPastMask } from "../history/past-secrets.ts";
import { PastStorage } from "../history/past-storage.ts";
import { selectionPredicate, selectItems } from "../registry/selection-predicate.ts";
import { subresourceAccess } from "../registry/subresource-access.ts";
import { CachedObject, withResourceVersion } from "../storage/cached-object.ts";
import { objectKey, resourcePrefix } from "../storage/key-path.ts";
import type { Storage, StorageEntry, StoredItem } from "../storage/storage.ts";
import { fromStored } from "../storage/stored-form.ts";
import { buildAttributes } from "./authorize.ts";
import { handleUsageRequest } from "./handle-usage.ts";
import { encodeHistoryResponse, historyQuery } from "./history-answer.ts";
import { sendBodyParts, sendText } from "./http-exchange.ts";
import { withUnsetFields } from "./object-encoder.ts";
import { sendPastPodLog } from "./past-pod-log.ts";
import type { HistoryRequest } from "./past-url.ts";
import {
  isStoredResourceCall,
  keyOfCall,
  parseIntegerParameter,
  parseListOptions,
  type ResourceCall,
} from "./resource-request.ts";
import { negotiateFormat, sendList, sendObject, sendWriteResult } from "./send-response.ts";

/** Default limit on how many deleted objects are listed for a resource. */
const SHOWN_DELETIONS = 100;

/** Sends the response, or rejects with `ApiError`. */
export async function handleHistoryRequest(
  call: ResourceCall<ServedDefinition>,
  verb: Verb,
  asked: HistoryRequest,
): Promise<void> {
  if (asked.kind === "usage") return handleUsageRequest(call, verb);
  const { past } = call.server;
  if (!past) throw new ApiError("NotImplemented", "this server keeps no history");
  if (!isStoredResourceCall(call) || call.resource.storage.isComputed) {
    throw noHistoryError(call.resource.resource);
  }
  if (call.request.method === "HEAD") throw methodNotAllowed();
  if (verb !== "get" && verb !== "list") {
    throw createApiError(
      `earlier states can only be read, by get and list; ${verb} is not possible`,
    );
  }
  const access = buildAttributes(call.request, { info: call.info, url: call.url, verb });
  const since = await call.server.registry.visibleVersions.firstVisibleVersion(call.user, access);
  if (asked.kind === "changes") {
    return verb === "get" ? sendChanges(call, past, since) : sendDeletions(call, past, since);
  }
  // An unsupported format is refused before anything is read.
  if (call.info.subresource !== "log") negotiateFormat(call);
  const { revision, ms } = await past.resolveMoment(asked.when);
  const then = withPastClock(call, ms);
  if (revision < since) {
    await checkNamespaceAge(call, past, revision);
    if (verb === "get") throw notFound(call.resource, keyOfCall(call).name);
    return sendList(then, [], { resourceVersion: String(revision) });
  }
  return verb === "get" ? sendPastObject(then, past, revision) : sendPastList(then, past, revision);
}

/**
 * Checks a read of a revision that is older than the user's namespace. Refuses it only if an
 * earlier namespace of that name existed then.
 */
async function checkNamespaceAge(
  { info, user }: ResourceCall,
  past: HistoryReader,
  revision: number,
): Promise<void> {
  const name = info.namespace ?? info.name ?? ""; // A request without a namespace is for the namespace object itself.
  if (!(await past.get(objectKey(NAMESPACE, { name }), revision))) return;
  throw forbidden(
    `at that time ${JSON.stringify(name)} was another namespace, which was deleted: User ${JSON.stringify(user.name)} needs rights in the whole cluster to read its past`,
  );
}

/** A copy of the call whose clock shows the past time, so that ages in tables are correct. */
function withPastClock(call: ResourceCall, ms: number): ResourceCall {
  const { request, response, url, info, user, resource, signal, notes } = call;
  const { clock } = call.server;
  const then: Clock = {
    wallMs: () => ms,
    monotonicMs: () => clock.monotonicMs(),
    schedule: (...timer) => clock.schedule(...timer),
  };
  const server = { ...call.server, clock: then };
  return { request, response, url, info, user, resource, signal, notes, server };
}

/**
 * Resolves a moment to a store revision. A client calls this first if it wants to make several
 * reads at the same moment.
 */
export async function sendResolvedMoment(
  asked: HistoryRequest,
  {
    past,
    ...exchange
  }: Pick<ResourceCall, "request" | "response"> & { readonly past?: HistoryReader | undefined },
): Promise<void> {
  if (asked.kind !== "at") throw notServedError();
  if (!past) throw new ApiError("NotImplemented", "this server keeps no history");
  const { revision, ms } = await past.resolveMoment(asked.when);
  const body = JSON.stringify({ revision, time: formatTimeToSeconds(ms) });
  await sendText(exchange.response, { code: 200, body, request: exchange.request });
}

async function sendPastObject(
  call: ResourceCall,
  past: HistoryReader,
  revision: number,
): Promise<void> {
  const { resource: kind, info } = call;
  const { access } = subresourceAccess(kind, info.subresource, "get");
  if (access.type !== "part" && access.type !== "log") throw noHistoryError(info.subresource ?? "");
  const key = keyOfCall(call);
  const found = await storageAtRevision(call, past, revision).get(objectKey(kind, key));
  if (!found) {
    await checkKindExisted(kind, past, revision);
    throw notFound(kind, key.name);
  }
  const [shown = found] = await hideFromReader(call, past, [
    { key: objectKey(kind, key), ...found },
  ]);
  const object = new CachedObject(shown);
  // Only pods have a log.
  if (access.type !== "part") return sendPastPodLog(call, key, fromStored(kind, object.object));
  if (info.subresource === undefined) return sendObject(call, object);
  return sendWriteResult(call, access.read(fromStored(kind, object.object)));
}

/**
 * Always returns the complete list. `limit` is only the maximum that a client wants per response,
 * and servers may ignore it.
 */
async function sendPastList(
  call: ResourceCall,
  past: HistoryReader,
  revision: number,
): Promise<void> {
  const { resource: kind } = call;
  const query = parseListOptions(call);
  const matches = selectionPredicate(kind, query);
  const stored = storageAtRevision(call, past, revision);
  const { items: all } = await stored.list(resourcePrefix(kind, query.namespace));
  if (all.length === 0) await checkKindExisted(kind, past, revision);
  const selected = await runWithPauses(selectItems(all, matches), call.server.registry.pause);
  const items = (await hideFromReader(call, past, selected.items)).map(
    (one) => new CachedObject(one),
  );
  return sendList(call, items, { resourceVersion: String(revision) });
}

async function sendChanges(call: ResourceCall, past: HistoryReader, since: number): Promise<void> {
  const { resource: kind, info, request, url } = call;
  // The response contains whole objects. Among subresources, only the permission for `status`
  // allows reading whole objects.
  if (info.subresource !== undefined && info.subresource !== "status") {
    throw noHistoryError(info.subresource);
  }
  const key = keyOfCall(call);
  const path = objectKey(kind, key);
  const query = historyQuery(url);
  const history = await past.changes(path, { ...query, since });
  const { first, changes } = history;
  const isWhole = query.before === Infinity && history.next === undefined;
  if (isWhole && !first && changes.length === 0) throw notFound(kind, key.name);
  const versions = [first, ...changes.map(({ after }) => after)];
  const all = versions.flatMap((stored) => (stored ? { key: path, ...stored } : []));
  const source = { get: async () => undefined, list: () => hideFromReader(call, past, all) };
  const { items } = await call.server.registry
    .versionedViewOf(kind, new PastStorage(source, 0))
    .list(path);
  const objects = new Map(
    items.map((stored) => [stored.version, fromStored(kind, withResourceVersion(stored).object)]),
  );
  const objectOf = (stored: StorageEntry | undefined): KubeObject | undefined => {
    const object = stored && objects.get(stored.version);
    return object && withUnsetFields(object, kind.unsetJsonFields);
  };
  const parts = await encodeHistoryResponse(history, query, {
    objectOf,
    pause: call.server.registry.pause,
  });
  await sendBodyParts(call.response, { code: 200, parts, request });
}

/** Lists a resource's deleted objects that do not exist now, latest first. */
async function sendDeletions(
  call: ResourceCall,
  past: HistoryReader,
  since: number,
): Promise<void> {
  const { resource: kind, info, request, url } = call;
  const limit = parseIntegerParameter(url, "limit") || SHOWN_DELETIONS;
  const prefix = resourcePrefix(kind, kind.namespaced ? info.namespace : undefined);
  const root = resourcePrefix(kind);
  // Apply the selectors, because the user's permission to list may depend on them.
  const query = parseListOptions(call);
  const isSelected = Boolean(query.labelSelector) || Boolean(query.fieldSelector);
  const matches = isSelected ? selectionPredicate(kind, query) : undefined;
  const deletions = (await past.listDeletions({ prefix, limit, since, matches })).map(
    ({ key, version, ms, user }) => {
      const [name, namespace] = key.slice(root.length).split("/").toReversed();
      const time = ms === undefined ? undefined : formatTimeToSeconds(ms);
      return { namespace, name, revision: version, time, user };
    },
  );
  await sendText(call.response, { code: 200, body: JSON.stringify({ deletions }), request });
}

/** Replaces the past values of Secrets, unless the user may read them. */
async function hideFromReader(
  { resource, server, user, info }: ResourceCall,
  past: HistoryReader,
  items: readonly StoredItem[],
): Promise<readonly StoredItem[]> {
  if (resource.storage.folder !== SECRETS.resource) return items;
  const { namespace, name } = info;
  if (await server.registry.visibleVersions.mayReadPastSecrets(user, { namespace, name }))
    return items;
  const hidden: StoredItem[] = [];
  for (const [key, versions] of Map.groupBy(items, (one) => one.key))
    hidden.push(...versions.map(createPastMask((await past.readCurrent(key))?.object)));
  return hidden;
}

/** The state stored at that time, converted to the current object version. */
function storageAtRevision(
  { resource, server }: ResourceCall,
  past: HistoryReader,
  revision: number,
): Storage {
  return server.registry.versionedViewOf(resource, new PastStorage(past, revision));
}

/** Refuses a time at which the definition of a custom resource did not exist yet. */
async function checkKindExisted(
  kind: KindDefinition,
  past: HistoryReader,
  revision: number,
): Promise<void> {
  const { group, resource } = kind;
  if (!kind.custom || kind.replacesBuiltIn) return;
  const definition = `/apiextensions.k8s.io/customresourcedefinitions/${resource}.${group}`;
  const [then, now] = await Promise.all([
    past.get(definition, revision),
    past.readCurrent(definition),
  ]);
  if (!then && now) throw createApiError(`there was no kind ${resource}.${group} yet`, "NotFound");
}

export function noHistoryError(what: string): ApiError {
  return createApiError(`no history is kept of ${what}`);
}

function createApiError(
  why: string,
  reason: "MethodNotAllowed" | "NotFound" = "MethodNotAllowed",
): ApiError {
  return new ApiError(reason, why);
}
