/**
 * A control plane with a machine of a released version and one of this version, while clients
 * write. Then the first machine is upgraded, and the second one goes back to the released version.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectCluster } from "@sagong/orchestrator/client";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { ObjectLoad } from "./support/object-load.js";
import { ControlPlaneMachine } from "./support/plane-machine.js";
import { UPGRADED_RELEASES } from "../support/repetitions.js";
import { repositoryRoot } from "../support/repository-root.js";
import { spreadDeployment } from "./support/spread-deployment.js";
import { storeCluster, type StoreProcess } from "../support/store-process.js";
import { findRelease, findTool, run } from "../support/tools.js";
import { retryUntil } from "../support/until.js";

const CURRENT = join(repositoryRoot(), "packages/cli/bin/sagong.mjs");
const LIMIT_MS = 100_000;
const TEST_MS = 600_000;
const REPLICAS = 2;

describe.skipIf(findTool("kubectl") === undefined).each(UPGRADED_RELEASES)(
  "a control plane with machines of this version and of %s",
  (commit) => {
    const release = findRelease(commit) ?? "";
    const dir = mkdtempSync(join(tmpdir(), "sagong-planes-"));
    let store: StoreProcess | undefined;
    let machines: readonly ControlPlaneMachine[] = [];
    afterEach(async () => {
      for (const machine of machines) await machine.close();
      await store?.end("SIGTERM");
      rmSync(dir, { recursive: true, force: true });
    });

    it.skipIf(release === "")(
      "rejects no write, loses no object and keeps all pods running",
      async () => {
        [store] = await storeCluster(dir, { count: 1 });
        await store?.start();
        const storeUrl = `http://${store?.endpoint}`;
        machines = await ControlPlaneMachine.create(2, { storeUrl, dir });
        const [a, b] = machines as readonly [ControlPlaneMachine, ControlPlaneMachine]; // Two were created.
        await a.start(release, [b]);
        await b.start(CURRENT, [a]);
        const client = connectCluster({ kubeconfig: a.kubeconfig });
        await client.apply([spreadDeployment(REPLICAS, { command: ["sleep", "infinity"] })]);
        const before = await waitForRunningPods(a, REPLICAS);

        const load = new ObjectLoad(machines.map(({ kubeconfig }) => kubeconfig));
        onTestFinished(async () => void (await load.stop()));
        let replicas = REPLICAS;
        for (const [machine, program] of [
          [a, CURRENT],
          [b, release],
        ] as const) {
          await machine.upgradeTo(program);
          // All components have to work together for another pod.
          replicas += 1;
          await kubectl(a, "scale", "deployment/web", `--replicas=${replicas}`);
          await waitForRunningPods(a, replicas);
        }
        const { acknowledged, failures, repeated, longestGapMs } = await load.stop();
        const figures = `${acknowledged.length} writes acknowledged, ${repeated} after a retry, ${failures.length} failed`;
        console.log(`${figures}, ${Math.round(longestGapMs)} ms at most without one`);
        expect(failures, `Errors:\n${failures.join("\n")}`).toEqual([]);
        const maps = await client.configMaps.list();
        await client.close();
        const found = new Set(maps.map(({ metadata }) => metadata.name));
        expect(acknowledged.filter((name) => !found.has(name))).toEqual([]);
        expect(await waitForRunningPods(a, replicas)).toEqual(expect.arrayContaining([...before]));
        expect(machines.flatMap(({ ended }) => ended)).toEqual([]);
      },
      TEST_MS,
    );
  },
);

/**
 * Waits until `count` pods are ready. Returns their names with the start times of their containers.
 */
function waitForRunningPods(
  machine: ControlPlaneMachine,
  count: number,
): Promise<readonly string[]> {
  const fields = `{range .items[?(@.status.containerStatuses[0].ready==true)]}{.metadata.name} {.status.containerStatuses[0].state.running.startedAt}{"\\n"}{end}`;
  return retryUntil(`${count} pods are ready`, LIMIT_MS, async () => {
    const text = await kubectl(machine, "get", "pods", "-o", `jsonpath=${fields}`);
    const pods = text.trim().split("\n");
    expect(pods).toHaveLength(count);
    return pods;
  });
}

async function kubectl(
  { kubeconfig }: ControlPlaneMachine,
  ...words: readonly string[]
): Promise<string> {
  const program = findTool("kubectl") ?? "";
  const { code, stdout, stderr } = await run(program, [`--kubeconfig=${kubeconfig}`, ...words]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}
