// @ts-check
/** Reads, selectors and deletions. */
import { MAX_SELECTOR_TERMS } from "@sagong/api/limits";
import {
  configMap,
  ENTRIES,
  keys,
  configMapBatches,
  configMapsPath,
  nameOf,
  post,
  times,
} from "./shapes.mjs";

const LARGE_OBJECT = { usual: 10, limit: ENTRIES.limit };
/** The number of objects has no limit. */
export const MANY_OBJECTS = { usual: 10, limit: 5_000, readsShared: true };
const TERMS = { usual: 2, limit: MAX_SELECTOR_TERMS, past: MAX_SELECTOR_TERMS + 1 };

/** Rows that only read share the namespace `many-COUNT`. */
export const SHARED_COUNTS = [10, 100, MANY_OBJECTS.limit / 10, MANY_OBJECTS.limit];
/** @param {number} count */
export const sharedMaps = (count) => configMapsPath(`many-${count}`);

/** @param {string} name @param {string} accept @param {string} query @returns {import("./shapes.mjs").Row} */
const getRow = (name, accept, query = "") => ({
  name: `get: keys as ${name}`,
  ...LARGE_OBJECT,
  requests: (n, ns) => [
    post(configMapsPath(ns), configMap(keys(n))),
    { path: `${configMapsPath(ns)}/a${query}`, accept },
  ],
});

/** @param {string} name @param {string} accept @returns {import("./shapes.mjs").Row} */
const listRow = (name, accept) => ({
  name: `list: objects as ${name}`,
  ...MANY_OBJECTS,
  requests: (n) => [{ path: sharedMaps(n), accept }],
});

/** @param {string} type @param {(index: number) => string} term @returns {import("./shapes.mjs").Row} */
const selectorRow = (type, term) => ({
  name: `list: ${type} terms, ${MANY_OBJECTS.limit.toLocaleString("en")} objects`,
  ...TERMS,
  readsShared: true,
  requests: (n) => [
    { path: `${sharedMaps(MANY_OBJECTS.limit)}?${type}Selector=${times(n, term).join(",")}` },
  ],
});

/** @type {readonly import("./shapes.mjs").Row[]} */
export const READ_ROWS = [
  getRow("indented JSON", "application/json", "?pretty=true"),
  getRow("YAML", "application/yaml"),
  listRow("JSON", "application/json"),
  listRow("protobuf", "application/vnd.kubernetes.protobuf"),
  listRow("YAML", "application/yaml"),
  listRow("a Table", "application/json;as=Table;v=v1;g=meta.k8s.io"),
  selectorRow("label", (i) => `app!=${nameOf(i)}`),
  selectorRow("field", (i) => `metadata.name!=x${i}`),
  {
    name: "watch: initial objects",
    ...MANY_OBJECTS,
    requests: (n) => [{ path: `${sharedMaps(n)}?watch=true`, lines: n }],
  },
  {
    name: "delete: keys",
    ...LARGE_OBJECT,
    requests: (n, ns) => [
      post(configMapsPath(ns), configMap(keys(n))),
      { method: "DELETE", path: `${configMapsPath(ns)}/a` },
    ],
  },
  {
    name: "delete: objects of a collection",
    usual: 10,
    limit: 1_000,
    requests: (n, ns) => [
      ...configMapBatches(n, ns),
      { method: "DELETE", path: configMapsPath(ns) },
    ],
  },
];
