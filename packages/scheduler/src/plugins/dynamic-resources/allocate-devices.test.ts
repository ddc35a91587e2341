import { loadDeviceSelectors } from "@sagong/api/cel";
import type {
  Device,
  DeviceClaim,
  DeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from "@sagong/api/gen/resource-v1";
import { beforeAll, describe, expect, it } from "vitest";
import { nodeOf } from "../../testing/cluster-objects.ts";
import { allocateDevices, MAX_STEPS } from "./allocate-devices.ts";
import { indexPoolsByNode } from "./device-pools.ts";

const DRIVER = "gpu.example.com";

beforeAll(loadDeviceSelectors);

const gpu = (name: string, model: string, numa: number): Device => ({
  name,
  attributes: { model: { string: model }, numa: { int: numa } },
});
const slice = (
  devices: readonly Device[] | undefined,
  parts: Partial<ResourceSlice["spec"]> = {},
) => ({
  metadata: { name: "s" },
  spec: {
    driver: DRIVER,
    nodeName: "a",
    pool: { name: "a", generation: 1, resourceSliceCount: 1 },
    devices,
    ...parts,
  },
});
const FOUR = slice([gpu("g0", "s", 0), gpu("g1", "l", 1), gpu("g2", "s", 1), gpu("g3", "l", 1)]);
const model = (name: string) => [
  { cel: { expression: `device.attributes["${DRIVER}"].model == "${name}"` } },
];
const exactly = (more: object = {}, name = "gpu"): DeviceRequest => ({
  name,
  exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1, ...more },
});
const claim = (requests: readonly DeviceRequest[], more: DeviceClaim = {}): ResourceClaim => ({
  metadata: { name: "c" },
  spec: { devices: { requests, ...more } },
});

function devicesFor(
  claims: readonly ResourceClaim[],
  {
    slices = [FOUR],
    taken = [],
  }: { slices?: readonly ResourceSlice[]; taken?: readonly string[] } = {},
): unknown {
  const condition = { cel: { expression: `device.driver == "${DRIVER}"` } };
  const allocation = allocateDevices(claims, nodeOf("a", { labels: { zone: "z" } }), {
    poolsOf: indexPoolsByNode(slices),
    budget: { steps: MAX_STEPS },
    taken: new Set(taken.map((name) => `${DRIVER}/a/${name}`)),
    classOf: (name) =>
      name === "gpu" ? { metadata: { name }, spec: { selectors: [condition] } } : undefined,
  });
  if (allocation.kind === "refused") return allocation.reason;
  return allocation.results.map(({ devices }) =>
    (devices?.results ?? []).map(({ device }) => device).join(),
  );
}

const NONE = "cannot allocate all claims";
const either = (...names: readonly string[]): DeviceRequest => ({
  name: "gpu",
  firstAvailable: names.map((name) => ({
    name,
    deviceClassName: "gpu",
    selectors: model(name),
    allocationMode: "ExactCount",
    count: 2,
  })),
});
const sameNuma = { constraints: [{ matchAttribute: `${DRIVER}/numa` }] };
const otherNuma = { constraints: [{ distinctAttribute: `${DRIVER}/numa` }] };

describe("allocateDevices()", () => {
  it.each([
    ["one device", [claim([exactly()])], {}, ["g0"]],
    ["a free device", [claim([exactly()])], { taken: ["g0"] }, ["g1"]],
    ["a device that matches a selector", [claim([exactly({ selectors: model("l") })])], {}, ["g1"]],
    ["several", [claim([exactly({ count: 3 })])], {}, ["g0,g1,g2"]],
    ["nothing if there are too few devices", [claim([exactly({ count: 5 })])], {}, NONE],
    ["separate devices to each claim", [claim([exactly()]), claim([exactly()])], {}, ["g0", "g1"]],
    ["all", [claim([exactly({ allocationMode: "All" })])], {}, ["g0,g1,g2,g3"]],
    [
      "nothing for mode All while one device is taken",
      [claim([exactly({ allocationMode: "All" })])],
      { taken: ["g2"] },
      NONE,
    ],
    ["the first choice", [claim([either("l", "s")])], {}, ["g1,g3"]],
    [
      "the second choice if the first is taken",
      [claim([either("l", "s")])],
      { taken: ["g1"] },
      ["g0,g2"],
    ],
    [
      "two devices with the same attribute value",
      [claim([exactly({ count: 2 })], sameNuma)],
      {},
      ["g1,g2"],
    ],
    [
      "two devices with different attribute values",
      [claim([exactly({ count: 2 })], otherNuma)],
      {},
      ["g0,g1"],
    ],
    [
      "a taken device for admin access",
      [claim([exactly({ adminAccess: true })])],
      { taken: ["g0"] },
      ["g0"],
    ],
    [
      "no device of another node",
      [claim([exactly()])],
      { slices: [slice(FOUR.spec.devices, { nodeName: "b" })] },
      NONE,
    ],
  ])("allocates %s", (_, claims, supply, expected) => {
    expect(devicesFor(claims, supply)).toEqual(expected);
  });

  it("backtracks if an earlier request has taken a device that a later one needs", () => {
    const first = exactly({}, "any");
    const second = exactly({ selectors: model("s"), count: 2 }, "small");
    expect(devicesFor([claim([first, second])])).toEqual(["g1,g0,g2"]);
  });

  it("waits for an incomplete pool if all its devices are requested", () => {
    const pool = { name: "a", generation: 1, resourceSliceCount: 2 };
    const reason = devicesFor([claim([exactly({ allocationMode: "All" })])], {
      slices: [slice(FOUR.spec.devices, { pool })],
    });
    expect(reason).toBe(
      "request gpu: asks for all devices, but resource pool gpu.example.com/a is currently being updated",
    );
  });

  it("allocates a tainted device only to a request that tolerates it", () => {
    const taints = [{ key: "broken", effect: "NoSchedule" }];
    const slices = [slice([{ name: "g0", taints }])];
    expect(devicesFor([claim([exactly()])], { slices })).toBe(NONE);
    const tolerations = [{ key: "broken", operator: "Exists" }];
    expect(devicesFor([claim([exactly({ tolerations })])], { slices })).toEqual(["g0"]);
  });

  it("does not evaluate a selector for devices after the one that it takes", () => {
    const slices = [slice([gpu("g0", "s", 0), { name: "without-model" }])];
    expect(devicesFor([claim([exactly({ selectors: model("s") })])], { slices })).toEqual(["g0"]);
  });

  it("throws if a selector cannot be evaluated or its class is missing", () => {
    const selectors = [{ cel: { expression: 'device.attributes["a.com"].size > 1' } }];
    expect(() => devicesFor([claim([exactly({ selectors })])])).toThrow("CEL runtime error");
    expect(() => devicesFor([claim([exactly({ deviceClassName: "x" })])])).toThrow(
      "request gpu: device class x does not exist",
    );
  });

  it("gives up if a request has too many possible allocations", () => {
    const all = ["a", "b", "c", "d"].map((name) => ({
      name,
      deviceClassName: "gpu",
      allocationMode: "All",
      selectors: model("s"),
    }));
    const devices = Array.from({ length: 12 }, (_, i) => gpu(`g${i}`, "s", i));
    const requests = devices.map(({ name }) => ({
      name,
      firstAvailable: all.map((one) => ({
        ...one,
        selectors: [
          { cel: { expression: `device.attributes["${DRIVER}"].numa == ${name.slice(1)}` } },
        ],
      })),
    }));
    const last = exactly({ selectors: model("none") }, "last");
    expect(devicesFor([claim([...requests, last])], { slices: [slice(devices)] })).toBe(
      "timed out trying to allocate devices",
    );
  });

  it("gives up on a search that would try all permutations", () => {
    const devices = Array.from({ length: 40 }, (_, i) => gpu(`g${i}`, "s", i % 2));
    const claims = [claim([exactly({ count: 21 })], sameNuma)];
    expect(devicesFor(claims, { slices: [slice(devices)] })).toBe(
      "timed out trying to allocate devices",
    );
  });
});
