import type { Stored } from "@sagong/api";
import { STAYS_ON_FULL_DISK } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import type { Signals } from "../stats/signals.ts";
import { chooseVictim, evictionMessage, type PodUsage } from "./choose-victim.ts";
import {
  AT_START,
  evaluatePressure,
  type PressureEvaluation,
  withoutDiskTransition,
} from "./pressure-state.ts";
import {
  defaultThresholds,
  thresholdAmountOf,
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
} from "./thresholds.ts";

const MIB = 1024 * 1024;
const memory = (available: number): Signals => ({
  "memory.available": { available: available * MIB, capacity: 8_192 * MIB },
});

describe("thresholds", () => {
  it("are parsed like the kubelet's flags", () => {
    const [first, second] = parseThresholds("memory.available<1Gi, imagefs.available<15%");
    expect(first).toEqual({
      signal: "memory.available",
      least: 1_024 * MIB,
      isShare: false,
      graceMs: 0,
    });
    expect(second && thresholdAmountOf(second, { available: 0, capacity: 200 })).toBe(30);
    const graces = parseGracePeriods("memory.available=1m30s");
    expect(parseThresholds("memory.available<1Gi", graces)[0]?.graceMs).toBe(90_000);
  });

  it.each([
    ["memory<1Gi", "unsupported eviction signal"],
    ["memory.available<much", "expected a positive quantity or percentage"],
    ["memory.available", "unsupported eviction signal"],
    ["nodefs.available<0%", "expected a positive quantity or percentage"],
  ])("reject %s", (text, why) => {
    expect(() => parseThresholds(text)).toThrow(why);
  });

  it("default to lower values on a machine that is already full", () => {
    const [usual] = defaultThresholds(memory(4_000));
    const [full] = defaultThresholds(memory(60));
    expect([usual?.least, full?.least]).toEqual([100 * MIB, 30 * MIB]);
  });
});

describe("evaluatePressure()", () => {
  const graces = parseGracePeriods("memory.available=1m");
  const thresholds = [
    ...parseThresholds("memory.available<100Mi"),
    ...parseThresholds("memory.available<500Mi", graces),
  ];
  const judge = (before: PressureEvaluation | undefined, available: number, nowMs: number) =>
    evaluatePressure(before?.state ?? AT_START, {
      thresholds,
      signals: memory(available),
      nowMs,
      transitionMs: 300_000,
    });

  it("evicts immediately at a hard threshold, and after a grace period at a soft one", () => {
    expect(judge(undefined, 1_000, 0)).toMatchObject({ starved: undefined });
    const soft = judge(undefined, 400, 0);
    expect(soft).toMatchObject({ pressure: { memory: true, disk: false }, starved: undefined });
    expect(judge(soft, 400, 59_000).starved).toBeUndefined();
    expect(judge(soft, 400, 60_000).starved).toBe(thresholds[1]);
    expect(judge(undefined, 99, 0).starved).toBe(thresholds[0]);
  });

  it("keeps a pressure condition for a while after the machine recovers", () => {
    const short = judge(undefined, 50, 0);
    const after = judge(short, 1_000, 299_000);
    expect(after).toMatchObject({ pressure: { memory: true }, starved: undefined });
    expect(judge(after, 1_000, 300_000).pressure.memory).toBe(false);
  });
});

describe("withoutDiskTransition()", () => {
  it("ends only the disk's condition together with the shortage", () => {
    const thresholds = parseThresholds("memory.available<100Mi,nodefs.available<100Mi");
    const input = (available: number) => {
      const disk = { available: available * MIB, capacity: 8_192 * MIB };
      const signals = { ...memory(available), "nodefs.available": disk };
      return { thresholds, signals, nowMs: 0, transitionMs: 300_000 };
    };
    const state = withoutDiskTransition(evaluatePressure(AT_START, input(50)).state);
    expect(evaluatePressure(state, input(50)).pressure.disk).toBe(true);
    expect(evaluatePressure(state, input(500)).pressure).toMatchObject({
      memory: true,
      disk: false,
    });
  });
});

describe("parseMinimumReclaim()", () => {
  it("reclaims the extra amount only after a threshold was crossed", () => {
    const thresholds = parseThresholds("memory.available<100Mi");
    const reclaim = parseMinimumReclaim("memory.available=500Mi");
    const judge = (before: PressureEvaluation | undefined, available: number) =>
      evaluatePressure(before?.state ?? AT_START, {
        thresholds,
        signals: memory(available),
        nowMs: 0,
        transitionMs: 0,
        reclaim,
      });
    expect(judge(undefined, 599).starved).toBeUndefined();
    const short = judge(undefined, 99);
    expect(judge(short, 599).starved).toBe(thresholds[0]);
    expect(judge(short, 600).starved).toBeUndefined();
  });

  it.each([
    ["memory.available=-1Mi", "expected a quantity or percentage"],
    ["memory.available", "expected a quantity or percentage"],
    ["disk=1Gi", "unsupported eviction signal"],
  ])("rejects %s", (text, why) => {
    expect(() => parseMinimumReclaim(text)).toThrow(why);
  });
});

describe("chooseVictim()", () => {
  const use = (name: string, used: number, asked = "0", priority = 0): PodUsage => {
    const containers = [{ name: "main", resources: { requests: { memory: asked } } }];
    const pod: Stored<Pod> = asStored({ metadata: { name }, spec: { priority, containers } });
    return { pod, used: new Map([["main", used * MIB]]) };
  };
  const nameOf = (pods: readonly PodUsage[]): string | undefined =>
    chooseVictim("memory.available", pods)?.pod.metadata.name;

  it("ranks by usage above request, then priority, then usage", () => {
    const modest = use("modest", 500, "1Gi", -5);
    expect(nameOf([modest, use("greedy", 50, "10Mi", 9)])).toBe("greedy");
    expect(nameOf([use("high", 500, "0", 9), use("low", 5, "0", 1)])).toBe("low");
    expect(nameOf([use("small", 5), use("large", 50), use("system", 900, "0", 2e9)])).toBe("large");
    expect(nameOf([use("system", 900, "0", 2e9)])).toBeUndefined();
  });

  it("spares a pod that asks to stay on a full disk, unless it holds much of the disk", () => {
    const staying = (used: number): PodUsage => {
      const { pod, ...rest } = use("staying", used);
      const metadata = { ...pod.metadata, annotations: { [STAYS_ON_FULL_DISK]: "true" } };
      return { ...rest, pod: { ...pod, metadata } };
    };
    const forDisk = (...pods: PodUsage[]) =>
      chooseVictim("nodefs.available", pods)?.pod.metadata.name;
    expect(forDisk(staying(99))).toBeUndefined();
    expect(forDisk(staying(99), use("other", 1))).toBe("other");
    expect(forDisk(staying(100))).toBe("staying");
    expect(nameOf([staying(1)])).toBe("staying");
  });

  it("uses the kubelet's eviction message", () => {
    const [threshold] = parseThresholds("memory.available<100Mi");
    const signals = memory(50);
    expect(threshold && evictionMessage(use("p", 64, "16Mi"), { threshold, signals })).toBe(
      "The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. " +
        "Container main was using 64Mi, request is 16Mi, has larger consumption of memory. ",
    );
  });
});
