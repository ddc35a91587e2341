// @ts-check
/** The routes that only Sagong has, and its object service. */
import * as limits from "@sagong/api/limits";
import { CONFIG_MAPS } from "@sagong/api";
import { MANY_OBJECTS, sharedMaps } from "./read-rows.mjs";
import {
  configMap,
  keys,
  configMapBatches,
  configMapsPath,
  nameOf,
  PATCH_TYPES,
  patch,
  post,
  times,
  ENTRIES,
} from "./shapes.mjs";

const LARGE_BYTES = 500_000;
const LARGE = configMap({ large: "x".repeat(LARGE_BYTES) });
/** The number of large objects that fit into one response. */
const FITTING = Math.floor(limits.MAX_ANSWER_BYTES / (LARGE_BYTES + 1_000));

/** @param {readonly unknown[]} requests */
const transaction = (requests) => post("/sagong/transaction", { requests });
/** @param {string} namespace @param {number} count */
const versions = (namespace, count) => [
  post(configMapsPath(namespace), LARGE),
  ...times(count - 1, (i) => patch("merge", configMapsPath(namespace), { data: { n: String(i) } })),
];

/** @type {readonly import("./shapes.mjs").Row[]} */
export const OWN_ROWS = [
  {
    name: "transaction: creates",
    usual: 10,
    limit: limits.MAX_TRANSACTION_REQUESTS,
    past: limits.MAX_TRANSACTION_REQUESTS + 1,
    requests: (n, ns) => [
      transaction(
        times(n, (i) => post(configMapsPath(ns), configMap(keys(20), { name: nameOf(i) }))),
      ),
    ],
  },
  {
    name: "transaction: patches of 500 kB objects",
    usual: 1,
    limit: FITTING,
    past: 600,
    requests: (n, ns) => {
      const one = {
        method: "PATCH",
        path: `${configMapsPath(ns)}/a`,
        contentType: PATCH_TYPES.merge,
        body: {},
      };
      return [post(configMapsPath(ns), LARGE), transaction(times(n, () => one))];
    },
  },
  {
    name: "history: versions of 500 kB",
    usual: 1,
    limit: FITTING,
    past: 120,
    requests: (n, ns) => [...versions(ns, n), { path: `/sagong/history${configMapsPath(ns)}/a` }],
  },
  {
    name: "history: deleted objects",
    usual: 10,
    limit: 1_000,
    requests: (n, ns) => [
      ...configMapBatches(n, ns),
      { method: "DELETE", path: configMapsPath(ns) },
      { path: `/sagong/history${configMapsPath(ns)}?limit=${n}` },
    ],
  },
  {
    name: "past list: objects",
    ...MANY_OBJECTS,
    requests: (n) => [{ path: `/sagong/at/0s${sharedMaps(n)}` }],
  },
  {
    name: "object service: created keys",
    ...ENTRIES,
    requests: (n, namespace) => {
      const object = /** @type {never} */ (configMap(keys(n), { namespace }));
      return [(client) => client.create(CONFIG_MAPS, object)];
    },
  },
  {
    name: "object service: patches of 500 kB objects",
    usual: 1,
    limit: limits.MAX_BATCH_WRITES,
    requests: (n, namespace) => [
      post(configMapsPath(namespace), LARGE),
      (client) => {
        const key = { namespace, name: "a" };
        return Promise.all(times(n, () => client.patch(CONFIG_MAPS, key, {}, { type: "merge" })));
      },
    ],
  },
  {
    name: "object service: listed objects",
    ...MANY_OBJECTS,
    requests: (n) => [(client) => client.list(CONFIG_MAPS, { namespace: `many-${n}` })],
  },
];
