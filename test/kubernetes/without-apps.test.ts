/** The orchestrator needs no add-on: a program without them passes the main job. */
import { fileURLToPath } from "node:url";
import { connectCluster } from "@sagong/orchestrator/client";
import { afterAll, expect, it } from "vitest";
import "../support/keep-logs.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { runMainJob, startOnFreePorts } from "../support/main-job.ts";

const LIMIT_MS = 240_000;
// A bundle has no imports left to refuse, so the source runs.
const PROGRAM = fileURLToPath(new URL("../../packages/cli/src/program.ts", import.meta.url));
const HOOK = new URL("../support/without-apps.mjs", import.meta.url);

const cluster = new LocalCluster(0, ["--container-runtime=process"], {
  command: [process.execPath, PROGRAM],
  cwd: process.cwd(),
  env: { NODE_OPTIONS: `--import=${HOOK.href}` },
  isGroup: false,
});
afterAll(() => cluster.stop(), LIMIT_MS);

it(
  "a program without apps, compose and addons passes the main job",
  { timeout: LIMIT_MS },
  async () => {
    await startOnFreePorts(cluster);
    await runMainJob(cluster);
    // The add-ons would refuse this value.
    const annotations = { "sagong.dev/wait-for": "!" };
    const spec = { containers: [{ name: "c", image: "none" }] };
    const client = connectCluster({ kubeconfig: cluster.kubeconfig });
    const created = client.pods.create({ metadata: { name: "plain", annotations }, spec });
    await expect(created.finally(() => client.close())).resolves.toMatchObject({
      metadata: { annotations },
    });
  },
);
