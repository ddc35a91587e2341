import { existsSync } from "node:fs";
import { join } from "node:path";
import { RESTART_POLICY, RUN_REQUEST, STOP_REQUEST } from "@sagong/addons/annotations";
import { PODS } from "@sagong/api";
import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  type AgentCluster,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const real = realClock();
/** Half a minute passes in 100 ms. */
const clock: Clock = {
  wallMs: () => real.wallMs(),
  monotonicMs: () => real.monotonicMs(),
  schedule: (ms, work) => real.schedule(ms === 30_000 ? 100 : ms, work),
};

let cluster: AgentCluster;
beforeAll(
  async () => void (cluster = await openAgentCluster({ podCidr: "127.171.0.0/16", clock })),
);
afterAll(() => cluster.close());

/** Resolves when the hook has run for longer than the clock's half minute. It never ends. */
async function startPod(name: string): Promise<void> {
  const file = join(cluster.dataDir, name);
  const command = ["sh", "-c", 'sleep 0.3; touch "$0"; exec sleep 600', file];
  const lifecycle = { postStart: { exec: { command } } };
  await cluster.client.create(PODS, {
    metadata: { namespace: "default", name, annotations: { [RESTART_POLICY]: "always" } },
    spec: {
      nodeName: "node-1",
      containers: [{ name, image: "none", command: ["sleep", "600"], lifecycle }],
    },
  });
  await eventually(() => expect(existsSync(file)).toBe(true));
}

it("a long postStart hook keeps running, and does not delay a deletion", async () => {
  await startPod("deleted");
  await cluster.remove("deleted", 5);
  await cluster.waitUntilGone("deleted");
  expect((await cluster.events("deleted")).join()).not.toContain("FailedPostStartHook");
});

it("a long postStart hook does not delay a stop", async () => {
  await startPod("stopped");
  const patch = { metadata: { annotations: { [RUN_REQUEST]: STOP_REQUEST } } };
  await cluster.client.patch(PODS, { namespace: "default", name: "stopped" }, patch, {
    type: "merge",
  });
  await cluster.until("stopped", ({ status }) =>
    expect(status?.containerStatuses?.[0]?.state?.terminated).toBeDefined(),
  );
});
