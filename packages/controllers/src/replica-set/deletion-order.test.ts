import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { sortForDeletion } from "./deletion-order.ts";

const NOW = Date.parse("2026-01-02T00:00:00Z");
const HOUR = 3_600_000;

interface PodOptions {
  readonly node?: string;
  readonly phase?: string;
  readonly readyMs?: number;
  readonly cost?: string;
  readonly restarts?: number;
  readonly ageMs?: number;
}

function pod(name: string, traits: PodOptions = {}): Stored<Pod> {
  const {
    node = "n",
    phase = "Running",
    readyMs = HOUR,
    cost,
    restarts = 0,
    ageMs = HOUR,
  } = traits;
  const text = (agoMs: number): string => new Date(NOW - agoMs).toISOString();
  const ready = { type: "Ready", status: "True", lastTransitionTime: text(readyMs) };
  return asStored({
    metadata: {
      name,
      uid: name,
      creationTimestamp: text(ageMs),
      ...(cost === undefined
        ? {}
        : { annotations: { "controller.kubernetes.io/pod-deletion-cost": cost } }),
    },
    spec: { nodeName: node, containers: [] },
    status: {
      phase,
      conditions: readyMs < 0 ? [] : [ready],
      containerStatuses: [
        { name: "c", image: "", imageID: "", ready: true, restartCount: restarts },
      ],
    },
  });
}

const order = (
  pods: readonly Stored<Pod>[],
  related: readonly Pod[] = pods,
): (string | undefined)[] =>
  sortForDeletion(pods, { related, nowMs: NOW }).map(({ metadata }) => metadata.name);

describe("sortForDeletion()", () => {
  // In each pair the first pod must go first, although all later rules prefer the second.
  it.each<[string, PodOptions, PodOptions]>([
    ["unassigned before assigned", { node: "" }, { phase: "Pending", readyMs: -1 }],
    ["Pending before Running", { phase: "Pending" }, { readyMs: -1, cost: "-5" }],
    ["Unknown before Running", { phase: "Unknown" }, { readyMs: -1, cost: "-5" }],
    ["not ready before ready", { readyMs: -1 }, { cost: "-5", restarts: 9 }],
    ["a lower deletion cost before a higher", { cost: "-1" }, { cost: "3", readyMs: 1_000 }],
    ["recently ready before long ready", { readyMs: 1_000 }, { restarts: 9, ageMs: 1_000 }],
    ["more restarts before fewer", { restarts: 2 }, { restarts: 1, ageMs: 1_000 }],
    ["newer before older", { ageMs: 1_000 }, {}],
  ])("sorts %s", (_what, first, second) => {
    expect(order([pod("b", second), pod("z", first)])).toEqual(["z", "b"]);
    expect(order([pod("z", first), pod("b", second)])).toEqual(["z", "b"]);
  });

  it("sorts ready but unavailable pods before available ones, on any node", () => {
    const available = pod("b", { node: "crowded", cost: "-5" });
    const other = pod("other", { node: "crowded" });
    const fresh = pod("z", { node: "alone", readyMs: 4_000 });
    const related = [available, other, fresh];
    const sorted = sortForDeletion([available, fresh], { related, nowMs: NOW, minReadyMs: 5_000 });
    expect(sorted).toEqual([fresh, available]);
  });

  it("deletes pods on nodes with more related pods first, including pods of other replica sets", () => {
    const crowded = pod("z", { node: "crowded" });
    const alone = pod("b", { node: "alone", readyMs: 1_000 });
    const other = pod("other", { node: "crowded" });
    expect(order([alone, crowded], [alone, crowded, other])).toEqual(["z", "b"]);
  });

  it("orders pods of similar age randomly", () => {
    const older = pod("a", { readyMs: 1.9 * HOUR, ageMs: 1.9 * HOUR });
    const newer = pod("b", { readyMs: 1.8 * HOUR, ageMs: 1.8 * HOUR });
    expect(order([newer, older])).toEqual(["a", "b"]); // Sorted by UID, which is random.
  });
});
