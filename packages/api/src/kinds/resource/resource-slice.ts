/** Resource slices: devices that a driver offers. Each slice holds a part of a pool. */
import type { ResourceSlice } from "../../gen/resource-v1.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateSlice } from "./slice-rules.ts";

export const RESOURCE_SLICE: KindDefinition<ResourceSlice> = {
  group: "resource.k8s.io",
  version: "v1",
  resource: "resourceslices",
  kind: "ResourceSlice",
  namespaced: false,
  singular: "resourceslice",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "resourceslices" },
  defaults: (slice) => slice,
  strategy: { ...clientOwnedStrategy<ResourceSlice>(), generationOf: ({ spec }) => spec, addTimes },
  rules: {
    ...METADATA_ONLY,
    always: validateSlice,
    update: ({ spec }, before, errors) => {
      const [now, old] = [spec, before.spec].map((one) => ({
        "pool.name": one?.pool?.name,
        driver: one?.driver,
        nodeName: one?.nodeName,
      }));
      for (const field of ["pool.name", "driver", "nodeName"] as const)
        if (now?.[field] !== old?.[field])
          errors.invalid(`spec.${field}`, now?.[field], "field is immutable");
    },
  },
  warnings: ({ spec: { driver } }) =>
    driver === driver.toLowerCase()
      ? []
      : [
          `spec.driver: driver names should be lowercase; "${driver}" contains uppercase characters`,
        ],
  columns: [
    NAME,
    column("Node", ({ spec }) => spec.nodeName ?? ""),
    column("Driver", ({ spec }) => spec.driver),
    column("Pool", ({ spec }) => spec.pool.name),
    AGE,
  ],
  selectableFields: [
    { name: "spec.nodeName", read: ({ spec }) => spec.nodeName ?? "" },
    { name: "spec.driver", read: ({ spec }) => spec.driver },
    { name: "spec.pool.name", read: ({ spec }) => spec.pool.name },
  ],
};

function addTimes(slice: ResourceSlice, timeAdded: string): ResourceSlice {
  if (!slice.spec.devices?.some(({ taints }) => taints)) return slice;
  const devices = slice.spec.devices.map((device) =>
    device.taints
      ? { ...device, taints: device.taints.map((taint) => ({ timeAdded, ...taint })) }
      : device,
  );
  return { ...slice, spec: { ...slice.spec, devices } };
}
