// @ts-check
/** Custom resources: lists with keys, defaults, patterns, rules in CEL, and deep values. */
import { MAX_BODY_VALUES, MAX_DEPTH_LEVELS, MAX_OBJECT_VALUES } from "@sagong/api/limits";
import {
  sizesByValueCount,
  keys,
  nameOf,
  patch,
  post,
  times,
  ENTRIES,
  storedSizeOf,
} from "./shapes.mjs";

const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const TEXT = { type: "string" };
const NUMBER = { type: "integer" };

/** @param {object} items @param {object} more */
const listOf = (items, more = {}) => ({ type: "array", items, ...more });
/** @param {object} properties @param {object} more */
const objectOf = (properties, more = {}) => ({ type: "object", properties, ...more });
/** @param {string} rule */
const ruled = (rule) => ({ "x-kubernetes-validations": [{ rule }] });

const SPEC = objectOf({
  set: listOf(NUMBER, { "x-kubernetes-list-type": "set" }),
  map: listOf(objectOf({ port: NUMBER, note: TEXT }, { required: ["port"] }), {
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["port"],
  }),
  defaulted: listOf(objectOf({ list: listOf(NUMBER, { default: times(98, Number) }) })),
  names: listOf({ ...TEXT, pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$" }),
  text: { ...TEXT, pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?\\.)*[a-z]+$" },
  checked: listOf({ ...NUMBER, ...ruled("self >= 0 && self % 1 == 0") }, { maxItems: 200_000 }),
  pairs: listOf(
    listOf(NUMBER, { maxItems: 100, ...ruled("self.all(a, self.exists_one(b, a == b))") }),
    { maxItems: 200 },
  ),
  free: { "x-kubernetes-preserve-unknown-fields": true },
});

/** @param {string} group @param {object} spec */
function definition(group, spec) {
  const schema = { openAPIV3Schema: objectOf({ spec }) };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  const names = { plural: "things", kind: "Thing" };
  const metadata = { name: `things.${group}` };
  return post(DEFINITIONS, { metadata, spec: { group, scope: "Namespaced", names, versions } });
}

export const THING_DEFINITION = definition("bench.example", SPEC);

/** @param {string} namespace */
export const thingsPath = (namespace) => `/apis/bench.example/v1/namespaces/${namespace}/things`;

/** @param {unknown} spec */
function customObject(spec) {
  return { apiVersion: "bench.example/v1", kind: "Thing", metadata: { name: "a" }, spec };
}

/** @param {number} count @param {string} note */
const ports = (count, note) => times(count, (i) => ({ port: (i * 7_919) % 1_000_003, note }));

/** @type {readonly import("./shapes.mjs").Row[]} */
export const CUSTOM_ROWS = [
  {
    name: "custom: items of a set",
    ...ENTRIES,
    requests: (n, ns) => [
      post(thingsPath(ns), customObject({ set: ports(n, "").map(({ port }) => port) })),
    ],
  },
  {
    name: "custom: applied items of a map list",
    ...ENTRIES,
    requests: (n, ns) => [
      patch("apply", thingsPath(ns), customObject({ map: ports(storedSizeOf(n), "a") })),
      patch("apply", thingsPath(ns), customObject({ map: ports(n, "b").toReversed() })),
    ],
  },
  {
    name: "custom: applied keys of five maps",
    ...sizesByValueCount(1),
    requests: (n, ns) => {
      const maps = (/** @type {number} */ count, /** @type {number} */ value) =>
        customObject({ free: keys(5, keys(Math.floor(count / 5), value)) });
      const before = maps(Math.min(n, sizesByValueCount(1).limit), 1);
      return [patch("apply", thingsPath(ns), before), patch("apply", thingsPath(ns), maps(n, 2))];
    },
  },
  {
    name: "custom: items with 100 default values",
    ...sizesByValueCount(100),
    past: MAX_OBJECT_VALUES - 100,
    requests: (n, ns) => [post(thingsPath(ns), customObject({ defaulted: times(n, () => ({})) }))],
  },
  {
    name: "custom: texts with a pattern",
    ...sizesByValueCount(1),
    requests: (n, ns) => [post(thingsPath(ns), customObject({ names: times(n, nameOf) }))],
  },
  {
    name: "custom: bytes of a text with a pattern",
    usual: 100,
    limit: 1_500_000,
    past: 3_200_000,
    requests: (n, ns) => [post(thingsPath(ns), customObject({ text: `${"a.".repeat(n / 2)}a` }))],
  },
  {
    name: "custom: items with a CEL rule",
    ...sizesByValueCount(1),
    requests: (n, ns) => [post(thingsPath(ns), customObject({ checked: times(n, Number) }))],
  },
  {
    name: "custom: lists with a quadratic CEL rule",
    usual: 1,
    limit: 200,
    past: 201,
    requests: (n, ns) => [
      post(thingsPath(ns), customObject({ pairs: times(n, () => times(100, Number)) })),
    ],
  },
  {
    name: "custom: items of a wrong type",
    ...sizesByValueCount(1),
    status: 422,
    requests: (n, ns) => [post(thingsPath(ns), customObject({ names: times(n, Number) }))],
  },
  {
    name: "custom: whole numbers written as floats",
    ...sizesByValueCount(1),
    past: MAX_BODY_VALUES - 100,
    requests: (n, ns) => {
      const floats = times(n, (i) => `${i}.0`).join(",");
      return [
        post(
          thingsPath(ns),
          JSON.stringify(customObject({ free: 0 })).replace(":0", `:[${floats}]`),
        ),
      ];
    },
  },
  {
    name: "custom: levels of nesting",
    usual: 5,
    limit: MAX_DEPTH_LEVELS - 10,
    past: 100_000,
    requests: (n, ns) => {
      const deep = `${'{"a":'.repeat(n)}1${"}".repeat(n)}`;
      return [
        post(thingsPath(ns), JSON.stringify(customObject({ free: 0 })).replace(":0", `:${deep}`)),
      ];
    },
  },
  {
    name: "custom: fields of a definition",
    ...ENTRIES,
    requests: (n, ns) => [definition(`${ns}.example`, objectOf(keys(n, TEXT)))],
  },
];
