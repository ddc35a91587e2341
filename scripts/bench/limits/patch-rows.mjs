// @ts-check
/** Each type of patch, on maps with many keys and on lists with many entries. */
import { MAX_OBJECT_VALUES, MAX_PATCH_OPERATIONS } from "@sagong/api/limits";
import {
  configMap,
  deployment,
  deploymentsPath,
  keys,
  configMapsPath,
  nameOf,
  patch,
  post,
  times,
  ENTRIES,
  storedSizeOf,
} from "./shapes.mjs";
import { env, yamlMap } from "./write-rows.mjs";

const OPERATIONS = { usual: 3, limit: MAX_PATCH_OPERATIONS, past: MAX_PATCH_OPERATIONS + 1 };
const CONTAINER = "/spec/template/spec/containers/0";

/** @param {number} count */
const finalizers = (count) => times(count, (i) => `a.b/${nameOf(i)}`);
/** @param {object} container */
const ofContainer = (container) => ({
  spec: { template: { spec: { containers: [{ name: "main", ...container }] } } },
});

/** @type {readonly import("./shapes.mjs").Row[]} */
export const PATCH_ROWS = [
  {
    name: "JSON patch: added keys",
    ...OPERATIONS,
    requests: (n, ns) => {
      const operations = times(n, (i) => ({ op: "add", path: `/data/${nameOf(i)}`, value: "v" }));
      return [
        post(configMapsPath(ns), configMap({ a: "b" })),
        patch("json", configMapsPath(ns), operations),
      ];
    },
  },
  {
    name: "JSON patch: moves in a list of 90,000",
    ...OPERATIONS,
    requests: (n, ns) => {
      const move = { op: "move", from: `${CONTAINER}/args/0`, path: `${CONTAINER}/args/2` };
      return [
        post(deploymentsPath(ns), deployment({ args: times(90_000, () => "") })),
        patch(
          "json",
          deploymentsPath(ns),
          times(n, () => move),
        ),
      ];
    },
  },
  {
    name: "JSON patch: values from copies that double",
    usual: 8,
    limit: MAX_OBJECT_VALUES / 2,
    past: 2 ** 60,
    requests: (n, ns) => {
      const copies = times(Math.log2(n), () => ({ op: "copy", from: "/a", path: "/a/-" }));
      const operations = [{ op: "add", path: "/a", value: [1] }, ...copies];
      return [
        post(configMapsPath(ns), configMap({})),
        patch("json", configMapsPath(ns), operations),
      ];
    },
  },
  {
    name: "merge patch: changed keys",
    ...ENTRIES,
    requests: (n, ns) => [
      post(configMapsPath(ns), configMap(keys(storedSizeOf(n)))),
      patch("merge", configMapsPath(ns), { data: keys(n, "v") }, "other"),
    ],
  },
  {
    name: "strategic patch: variables in a new order",
    ...ENTRIES,
    requests: (n, ns) => {
      const changed = env(n)
        .toReversed()
        .map(({ name }) => ({ name, value: "w" }));
      const order = changed.map(({ name }) => ({ name }));
      const body = ofContainer({ env: changed, "$setElementOrder/env": order });
      return [
        post(deploymentsPath(ns), deployment({ env: env(storedSizeOf(n)) })),
        patch("strategic", deploymentsPath(ns), body),
      ];
    },
  },
  {
    name: "strategic patch: entries for one container",
    usual: 2,
    limit: 150,
    past: 10_000,
    requests: (n, ns) => {
      const containers = env(n).map((one) => ({ name: "main", env: [one] }));
      const body = { spec: { template: { spec: { containers } } } };
      return [
        post(deploymentsPath(ns), deployment({})),
        patch("strategic", deploymentsPath(ns), body),
      ];
    },
  },
  {
    name: "strategic patch: finalizers",
    ...ENTRIES,
    requests: (n, ns) => [
      post(configMapsPath(ns), configMap({}, { finalizers: finalizers(Math.floor(n / 2)) })),
      patch("strategic", configMapsPath(ns), {
        metadata: { finalizers: finalizers(n).toReversed() },
      }),
    ],
  },
  {
    name: "apply: keys, half of them replaced",
    ...ENTRIES,
    requests: (n, ns) => {
      const data = Object.fromEntries(times(n, (i) => [nameOf(i + (n >> 1)), "v"]));
      return [
        patch("apply", configMapsPath(ns), configMap(keys(storedSizeOf(n)))),
        patch("apply", configMapsPath(ns), configMap(data)),
      ];
    },
  },
  {
    name: "apply: variables in a new order",
    ...ENTRIES,
    requests: (n, ns) => [
      patch("apply", deploymentsPath(ns), deployment({ env: env(storedSizeOf(n)) })),
      patch("apply", deploymentsPath(ns), deployment({ env: env(n).toReversed() })),
    ],
  },
  {
    name: "apply: conflicts",
    ...ENTRIES,
    status: 409,
    requests: (n, ns) => [
      post(configMapsPath(ns), configMap(keys(storedSizeOf(n)))),
      patch("apply", configMapsPath(ns), configMap(keys(n, "v")), "other"),
    ],
  },
  {
    name: "apply: keys in YAML",
    ...ENTRIES,
    requests: (n, ns) => [patch("apply", configMapsPath(ns), yamlMap(n))],
  },
];
