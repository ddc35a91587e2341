// @ts-check
/** The form of the benchmark's rows, and the objects and requests that they share. */
import { MAX_MAP_ENTRIES, MAX_OBJECT_VALUES } from "@sagong/api/limits";

/**
 * @typedef {import("./probed-server.mjs").Request} Request
 * @typedef {import("./probed-server.mjs").HttpRequest} HttpRequest
 *
 * @typedef {object} Row
 * @property {string} name the request, and the thing that its size counts
 * @property {number} usual
 * @property {number} limit the largest size that the limits allow, or a large size if none applies
 * @property {number} [past] a size past a limit; undefined if none applies
 * @property {boolean} [readsShared] whether the row reads the objects in the namespaces `many-COUNT`
 * @property {number} [status] the status up to the limit; default: a success
 * @property {(size: number, namespace: string) => readonly Request[]} requests
 *   The last one is measured. The others prepare it.
 */

/** The number of JSON values reserved for the fixed part of an object. */
const RESERVED_VALUES = 100;

/** The sizes of a row whose items each have this number of JSON values. @param {number} each */
export function sizesByValueCount(each) {
  const limit = Math.floor((MAX_OBJECT_VALUES - RESERVED_VALUES) / each);
  return { usual: 10, limit, past: Math.ceil(limit * 1.1) };
}

/** The sizes of a row that fills one map, or one list with keys. */
export const ENTRIES = { usual: 10, limit: MAX_MAP_ENTRIES - 100, past: MAX_MAP_ENTRIES + 2_000 };

/**
 * Returns the size of a stored object. It stays within the limit even if the request exceeds it.
 * @param {number} size
 */
export const storedSizeOf = (size) => Math.min(size, ENTRIES.limit);

/** @template T @param {number} count @param {(index: number) => T} make */
export const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** Short names in no sorted order, many of which differ first in a digit. @param {number} index */
export const nameOf = (index) => `k${((index * 7_919) % 1_000_003).toString(36)}`;

/** @param {number} count @param {unknown} value */
export const keys = (count, value = "") =>
  Object.fromEntries(times(count, (index) => [nameOf(index), value]));

/** @param {string} namespace */
export const configMapsPath = (namespace) => `/api/v1/namespaces/${namespace}/configmaps`;
/** @param {string} namespace */
export const deploymentsPath = (namespace) => `/apis/apps/v1/namespaces/${namespace}/deployments`;

/** @param {unknown} data @param {object} metadata */
export function configMap(data, metadata = {}) {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", ...metadata }, data };
}

/** @param {object} container @param {object} spec */
export function deployment(container, spec = {}) {
  const labels = { app: "a" };
  const containers = [{ name: "main", image: "a", ...container }];
  const template = { metadata: { labels }, spec: { containers, ...spec } };
  const type = { apiVersion: "apps/v1", kind: "Deployment" };
  return {
    ...type,
    metadata: { name: "a" },
    spec: { selector: { matchLabels: labels }, template },
  };
}

/** @param {string} path @param {unknown} body @returns {HttpRequest} */
export const post = (path, body) => ({ method: "POST", path, body });

export const PATCH_TYPES = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
};

/**
 * Patches the object `a` of a collection.
 * @param {keyof typeof PATCH_TYPES} type @param {string} collection @param {unknown} body
 * @returns {HttpRequest}
 */
export function patch(type, collection, body, manager = "bench") {
  const path = `${collection}/a?fieldManager=${manager}`;
  return { method: "PATCH", path, type: PATCH_TYPES[type], body };
}

/** Creates many config maps, with few requests. @param {number} count @param {string} namespace */
export function configMapBatches(count, namespace) {
  const together = 500;
  return times(Math.ceil(count / together), (part) => {
    const requests = times(Math.min(together, count - part * together), (index) => {
      const metadata = { name: nameOf(part * together + index), labels: { app: "a" } };
      return post(configMapsPath(namespace), configMap({ a: "b" }, metadata));
    });
    return post("/sagong/transaction", { requests });
  });
}
