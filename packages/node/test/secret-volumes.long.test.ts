import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { SECRETS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  eventually,
  FOREVER,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { mayMount } from "../src/agent/runtime/mounts.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const TMPFS = 0x01_02_19_94;
const MARKER = "open-sesame";
const volumes = [
  { name: "plain", secret: { secretName: "key" } },
  { name: "mixed", projected: { sources: [{ secret: { name: "key" } }] } },
  { name: "token", projected: { sources: [{ serviceAccountToken: { path: "key" } }] } },
];
const volumeMounts = [
  ...volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  { name: "plain", mountPath: "/one", subPath: "key" },
];
const READ = "cmp plain/key mixed/key && cmp plain/key one && test -s token/key";

describe.skipIf(!mayMount())(`secret volumes${mayMount() ? "" : " (skipped: needs root)"}`, () => {
  let cluster: AgentCluster;
  beforeAll(async () => {
    cluster = await openAgentCluster({ podCidr: "127.138.0.0/16" });
    const metadata = { namespace: "default", name: "key" };
    await cluster.client.create(SECRETS, { metadata, stringData: { key: MARKER } });
  });
  afterAll(() => cluster.close());

  const folderOf = ({ metadata }: Pod, volume: string): string =>
    join(cluster.dataDir, "pods", metadata.uid ?? "", "volumes", volume);

  it("secret volumes stay in memory across restarts, and are recreated after the node was stopped", async () => {
    const main = shellContainer("main", `${READ} && echo read; ${FOREVER}`, { volumeMounts });
    const pod = await cluster.run("web", [main], { volumes });
    const isFilled = async (restartCount: number): Promise<void> => {
      await cluster.until("web", (now) =>
        expect(statusOf(now, "main")).toMatchObject({ restartCount, ready: true }),
      );
      await eventually(async () => expect(await cluster.log("web", "main")).toBe("read\n"));
      for (const { name } of volumes) expect(statfsSync(folderOf(pod, name)).type).toBe(TMPFS);
      expect(readFileSync(join(folderOf(pod, "plain"), "key"), "utf8")).toBe(MARKER);
    };
    await isFilled(0);
    await cluster.restart(undefined, { shutdownGraceMs: 5_000 });
    await isFilled(0);
    // This agent ends its pods, which leaves the same state as a restart of the machine.
    await cluster.restart(async () => {
      expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain(cluster.dataDir);
      for (const { name } of volumes) expect(readdirSync(folderOf(pod, name))).toEqual([]);
      // Earlier versions wrote to the disk.
      mkdirSync(join(folderOf(pod, "plain"), "..old"));
      writeFileSync(join(folderOf(pod, "plain"), "..old", "key"), MARKER);
    });
    await isFilled(1);
    await cluster.restart(undefined, { shutdownGraceMs: 5_000 });
    await cluster.restart(async () => expect(readdirSync(folderOf(pod, "plain"))).toEqual([]));
  });

  it("are removed when their pod has ended", async () => {
    const spec = { volumes, restartPolicy: "Never" };
    const pod = await cluster.run("job", [shellContainer("main", READ, { volumeMounts })], spec);
    await cluster.until("job", ({ status }) => expect(status?.phase).toBe("Succeeded"));
    await eventually(() => {
      expect(volumes.filter(({ name }) => existsSync(folderOf(pod, name)))).toEqual([]);
    });
  });
});
