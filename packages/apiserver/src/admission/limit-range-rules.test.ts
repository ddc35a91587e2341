import type { LimitRangeItem, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { validateClaimLimits, validatePodLimits } from "./limit-range-rules.ts";

type Lists = Readonly<Record<"limits" | "requests", Readonly<Record<string, string>>>>;

const podOf = (...lists: readonly Partial<Lists>[]): Pod => ({
  metadata: { name: "web" },
  spec: {
    containers: lists.map((resources, i) => ({ name: `c${i}`, image: "i", resources })),
  },
});

const rangeOf = (...limits: readonly LimitRangeItem[]) => ({ metadata: {}, spec: { limits } });

describe("validatePodLimits()", () => {
  it.each<readonly [string, Partial<Lists>, Omit<LimitRangeItem, "type">, readonly string[]]>([
    [
      "a request below the minimum",
      { requests: { cpu: "50m" } },
      { min: { cpu: "100m" } },
      ["minimum cpu usage per Container is 100m, but request is 50m"],
    ],
    [
      "a missing request",
      {},
      { min: { cpu: "100m" } },
      ["minimum cpu usage per Container is 100m.  No request is specified"],
    ],
    [
      "a limit below the minimum",
      { requests: { cpu: "1" }, limits: { cpu: "50m" } },
      { min: { cpu: "100m" } },
      ["minimum cpu usage per Container is 100m, but limit is 50m"],
    ],
    [
      "a value above the maximum",
      { limits: { memory: "2Gi" } },
      { max: { memory: "1Gi" } },
      ["maximum memory usage per Container is 1Gi, but limit is 2Gi"],
    ],
    [
      "a missing limit",
      { requests: { memory: "2Gi" } },
      { max: { memory: "1Gi" } },
      ["maximum memory usage per Container is 1Gi.  No limit is specified"],
    ],
    [
      "a limit far above the request",
      { requests: { cpu: "200m" }, limits: { cpu: "500m" } },
      { maxLimitRequestRatio: { cpu: "2" } },
      ["cpu max limit to request ratio per Container is 2, but provided ratio is 2.500000"],
    ],
    [
      "a ratio without a request",
      { limits: { cpu: "1" } },
      { maxLimitRequestRatio: { cpu: "2" } },
      [
        "cpu max limit to request ratio per Container is 2, but no request is specified or request is 0",
      ],
    ],
    [
      "several violations at once",
      { requests: { cpu: "2", memory: "1Mi" }, limits: { cpu: "3", memory: "1Mi" } },
      { min: { memory: "4Mi" }, max: { cpu: "1" } },
      [
        "minimum memory usage per Container is 4Mi, but request is 1Mi",
        "maximum cpu usage per Container is 1, but limit is 3",
      ],
    ],
    [
      "nothing for values exactly at the bounds",
      { requests: { cpu: "500m" }, limits: { cpu: "1" } },
      { min: { cpu: "0.5" }, max: { cpu: "1000m" }, maxLimitRequestRatio: { cpu: "2" } },
      [],
    ],
  ])("reports %s", (_, resources, limit, errors) => {
    const range = rangeOf({ type: "Container", ...limit });
    expect(validatePodLimits(podOf(resources), range)).toEqual(errors);
  });

  it("sums the containers for a limit of type Pod", () => {
    const half = { requests: { memory: "512Mi" }, limits: { memory: "768Mi" } };
    const range = rangeOf({ type: "Pod", max: { memory: "1Gi" } });
    expect(validatePodLimits(podOf(half), range)).toEqual([]);
    expect(validatePodLimits(podOf(half, half), range)).toEqual([
      "maximum memory usage per Pod is 1Gi, but limit is 1536Mi",
    ]);
  });
});

describe("validateClaimLimits()", () => {
  it.each([
    ["1Gi", ["minimum storage usage per PersistentVolumeClaim is 2Gi, but request is 1Gi"]],
    ["3Gi", []],
    ["9Gi", ["maximum storage usage per PersistentVolumeClaim is 5Gi, but request is 9Gi"]],
  ])("checks a storage request of %s against the range", (storage, errors) => {
    const claim: PersistentVolumeClaim = {
      metadata: {},
      spec: { resources: { requests: { storage } } },
    };
    const bounds = { min: { storage: "2Gi" }, max: { storage: "5Gi" } };
    const range = rangeOf({ type: "PersistentVolumeClaim", ...bounds });
    expect(validateClaimLimits(claim, range)).toEqual(errors);
  });
});
