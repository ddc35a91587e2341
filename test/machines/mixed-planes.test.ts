/**
 * A control plane with a machine of a released version and one of this version, while clients
 * write. Then components change their version, so that each version runs on the API servers of
 * the other one.
 */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { connectCluster } from "@sagong/orchestrator/client";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { ObjectLoad } from "./support/object-load.ts";
import { API_CLIENTS, ControlPlaneMachine } from "./support/plane-machine.ts";
import { promotedObjects, ROUTE_DEFINITION } from "./support/promoted-objects.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { spreadDeployment } from "./support/spread-deployment.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findRelease, findTool, LAST_RELEASE, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const CURRENT = join(repositoryRoot(), "packages/cli/bin/sagong.mjs");
const LIMIT_MS = 100_000;
const TEST_MS = 600_000;
const REPLICAS = 2;

describe.skipIf(findTool("kubectl") === undefined)(
  "a control plane with machines of this version and of the last release",
  () => {
    const release = findRelease(LAST_RELEASE) ?? "";
    const dir = mkdtempSync(join(tmpdir(), "sagong-planes-"));
    let store: StoreProcess | undefined;
    let machines: readonly ControlPlaneMachine[] = [];
    afterEach(async () => {
      for (const machine of machines) await machine.close();
      await store?.end("SIGTERM");
      removeTreeSync(dir);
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
        await createPromotedObjects(a);
        await b.start(CURRENT, [a]);
        await createPromotedObjects(b);
        await checkPromotedObjects(a, b);
        await checkPromotedObjects(b, a);
        const client = connectCluster({ kubeconfig: a.kubeconfig });
        await client.apply([spreadDeployment(REPLICAS, { command: ["sleep", "infinity"] })]);
        const before = await waitForRunningPods(a, REPLICAS);

        const load = new ObjectLoad(machines.map(({ kubeconfig }) => kubeconfig));
        onTestFinished(async () => void (await load.stop()));
        let replicas = REPLICAS;
        for (const [machine, program, parts] of [
          [a, CURRENT, ["apiserver"]], // Old controllers lead, and both servers are new.
          [a, CURRENT, API_CLIENTS],
          [b, release, ["apiserver"]],
          [a, release, ["apiserver"]], // New controllers lose the kinds that they watch.
          [b, release, API_CLIENTS], // New controllers start on old servers.
        ] as const) {
          await machine.upgradeTo(program, parts);
          // All components have to work together for another pod.
          replicas += 1;
          await kubectl(a, "scale", "deployment/web", `--replicas=${replicas}`);
          await waitForRunningPods(a, replicas);
          // The garbage collector starts later, and watches every kind.
          await client.apply([{ apiVersion: "v1", kind: "Secret", metadata: { name: "gone" } }]);
          await kubectl(
            a,
            "delete",
            "secret/gone",
            "--cascade=foreground",
            `--timeout=${LIMIT_MS}ms`,
          );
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

async function createPromotedObjects({ name, ca, ownAccess }: ControlPlaneMachine): Promise<void> {
  const client = connectCluster({ kubeconfig: ownAccess });
  await client
    .apply([ROUTE_DEFINITION, ...promotedObjects(name, ca)])
    .finally(() => client.close());
}

/** Reads and updates the writer's objects, in the versions that the reader's server prefers. */
async function checkPromotedObjects(
  writer: ControlPlaneMachine,
  reader: ControlPlaneMachine,
): Promise<void> {
  const objects = promotedObjects(writer.name, writer.ca);
  const names = objects.map(({ kind }) => `${kind}/${writer.name}`);
  const server = { kubeconfig: reader.ownAccess };
  await kubectl(server, "label", ...names, "seen=yes");
  expect(JSON.parse(await kubectl(server, "get", ...names, "-o", "json"))).toMatchObject({
    items: objects.map(({ kind, spec }) => ({ kind, spec })),
  });
}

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
  { kubeconfig }: Pick<ControlPlaneMachine, "kubeconfig">,
  ...words: readonly string[]
): Promise<string> {
  const program = findTool("kubectl") ?? "";
  const { code, stdout, stderr } = await run(program, [`--kubeconfig=${kubeconfig}`, ...words]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}
