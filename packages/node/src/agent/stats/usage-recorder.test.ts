import type { Pod } from "@sagong/api/gen/core-v1";
import { USAGE_STEP_MS, USAGE_STEPS } from "@sagong/client/agent";
import { describe, expect, it } from "vitest";
import { UsageRecorder } from "./usage-recorder.ts";

const MACHINE = { cpu: 500, memory: 1_000, disk: 30, capacity: { cpu: 2_000, disk: 100 } };
const WEB = { namespace: "shop", labelSelector: "app=web" };
const at = (step: number): number => (1_000 + step) * USAGE_STEP_MS;

function pod(uid: string, metadata: Pod["metadata"] = {}, limits = {}): Pod {
  const creationTimestamp = "1970-01-01T00:01:00Z";
  return {
    metadata: { uid, namespace: "shop", labels: { app: "web" }, creationTimestamp, ...metadata },
    spec: { containers: [{ name: "main", resources: { requests: { cpu: "100m" }, limits } }] },
  };
}

/** Each pod uses 10m. A step without pods is recorded too, but one that is undefined is not. */
function recorded(...steps: readonly (readonly Pod[] | undefined)[]): UsageRecorder {
  const recorder = new UsageRecorder();
  for (const [step, pods] of steps.entries()) {
    const used = new Map(pods?.map((one) => [one, { cpu: 10, memory: 1 }]));
    if (pods) recorder.record(at(step), MACHINE, used);
  }
  return recorder;
}

describe("UsageRecorder", () => {
  it("continues a workload's series across a rollout", () => {
    const [old, next] = [pod("old", {}, { cpu: "1" }), pod("new")];
    const cpu = recorded([old], [old, next], [next]).ofPods(at(2), WEB)?.cpu;
    expect(cpu?.used.slice(-4)).toEqual([null, 10, 20, 10]);
    expect(cpu?.requested.slice(-4)).toEqual([null, 100, 200, 100]);
    expect(cpu?.limit.slice(-4)).toEqual([null, 1_000, null, null]);
  });

  it("selects by namespace, labels, uid and age", () => {
    const recorder = recorded([
      pod("a"),
      pod("b", { namespace: "docs" }),
      pod("c", { labels: {} }),
    ]);
    expect(recorder.ofPods(at(0), WEB)?.cpu.used.at(-1)).toBe(10);
    expect(recorder.ofPods(at(0), { namespace: "shop", uid: "b" })).toBeUndefined();
    expect(recorder.ofPods(at(0), { ...WEB, createdSinceMs: 61_000 })).toBeUndefined();
  });

  it("bridges a late sample, but not a longer gap", () => {
    const recorder = recorded([], undefined, [], undefined, undefined, []);
    const { cpu, disk } = recorder.ofMachine(at(7));
    expect(cpu.used.slice(-8)).toEqual([500, 500, 500, null, null, 500, 500, null]);
    expect([disk?.used.at(-2), disk?.limit.at(-2)]).toEqual([30, 100]);
  });

  it("forgets a pod after an hour, and the oldest of too many pods", () => {
    const hour = Array.from({ length: USAGE_STEPS }, () => []);
    expect(recorded([pod("a")], ...hour).ofPods(at(USAGE_STEPS), WEB)).toBeUndefined();
    const many = Array.from({ length: 2_000 }, (_none, n) => pod(`new-${n}`));
    const recorder = recorded([pod("a")], many);
    expect(recorder.ofPods(at(1), { namespace: "shop", uid: "a" })).toBeUndefined();
    expect(recorder.ofPods(at(1), { namespace: "shop", uid: "new-0" })).toBeDefined();
  });
});
