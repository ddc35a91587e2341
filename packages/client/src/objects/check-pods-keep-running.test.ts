import { DEPLOYMENTS, type KubeObject, PODS, SERVICES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { findCrashReason } from "./check-pods-keep-running.ts";
import { startDeadline } from "./deadline.ts";
import type { ObjectSession } from "./object-session.ts";

const clock = new VirtualClock();
const { signal } = new AbortController();

interface PodHistory {
  readonly name?: string;
  readonly restarts?: number;
  readonly isReady?: boolean;
  readonly ageMs?: number;
  readonly hasProbe?: boolean;
  readonly phase?: string;
}

function pod({
  name = "web-1",
  restarts = 0,
  ageMs = 0,
  phase = "Running",
  ...life
}: PodHistory): Pod {
  const { isReady = true, hasProbe = false } = life;
  const startedAt = new Date(clock.wallMs() - ageMs).toISOString();
  const probe = hasProbe ? { readinessProbe: { httpGet: { port: 80 } } } : {};
  return {
    metadata: { name, namespace: "default", uid: name },
    spec: { containers: [{ name: "main", ...probe }] },
    status: {
      phase,
      conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
      containerStatuses: [
        {
          name: "main",
          image: "none",
          imageID: "",
          ready: isReady,
          restartCount: restarts,
          state: { running: { startedAt } },
        },
      ],
    },
  };
}

/**
 * Runs the check on pods that have the given states at the first poll and at later polls. Returns
 * the result and the number of polls.
 */
async function runCheck(
  [first, then = first]: readonly [readonly PodHistory[], (readonly PodHistory[])?],
  resource: typeof DEPLOYMENTS | typeof SERVICES | typeof PODS = DEPLOYMENTS,
): Promise<readonly [why: string | undefined, looks: number]> {
  let looks = 0;
  const list = async (): Promise<object> => {
    looks += 1;
    if (looks === 1) setImmediate(() => clock.advance(100));
    return { items: (looks === 1 ? first : then).map(pod) };
  };
  // The mock session has only the members that the function uses.
  const session = { clock, calls: { list } } as unknown as ObjectSession;
  const selector = resource === DEPLOYMENTS ? { matchLabels: { app: "web" } } : { app: "web" };
  const conditions = [{ type: "Ready", status: "True" }];
  const status = { updatedReplicas: 1, availableReplicas: 1, conditions };
  const object = { metadata: { name: "web", namespace: "default" }, spec: { selector }, status };
  const awaited = { resource: { ...resource, verbs: [], shortNames: [] }, object };
  const limit = startDeadline(clock, { ms: 4_000, signal });
  const why = await findCrashReason(
    session,
    awaited as unknown as { resource: never; object: KubeObject },
    { waitedMs: 0, limit },
  );
  limit.cancel();
  return [why, looks];
}

describe("findCrashReason()", () => {
  const fallen = "pod web-1 was ready, and did not stay up";

  it.each<[string, PodHistory]>([
    ["has restarted", { restarts: 1 }],
    ["is waiting to restart", { isReady: false }],
  ])("names a pod that %s shortly after it became ready", async (_, then) => {
    expect(await runCheck([[{}], [then]])).toEqual([fallen, 2]);
  });

  it("reports nothing if the pods are unchanged a moment later", async () => {
    expect(await runCheck([[{}]])).toEqual([undefined, 2]);
  });

  it.each<[string, PodHistory]>([
    ["a probe has reported the pods as ready", { hasProbe: true }],
    ["the pods have run for a while", { ageMs: 2_000 }],
  ])("does not wait if %s", async (_, life) => {
    expect(await runCheck([[life]])).toEqual([undefined, 1]);
  });

  it("names a standalone pod that has terminated", async () => {
    expect(await runCheck([[{}], [{ isReady: false, phase: "Failed" }]], PODS)).toEqual([
      fallen,
      2,
    ]);
  });

  it("needs only one ready pod for a service, but all pods for a deployment", async () => {
    const pods = [{ hasProbe: true }, { name: "web-2", isReady: false }];
    expect(await runCheck([pods], SERVICES)).toEqual([undefined, 1]);
    expect((await runCheck([pods]))[0]).toBe("pod web-2 was ready, and did not stay up");
  });
});
