/** The main job on the reference transport: the members and the API server speak through grpc-js. */
import { expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { runMainJob, startOnFreePorts } from "../support/main-job.ts";

const LIMIT_MS = 240_000;

it(
  "a cluster on grpc-js survives a killed leader during a rollout",
  { timeout: LIMIT_MS },
  async () => {
    const cluster = new LocalCluster(0, ["--experimental-transport=grpc-js"]);
    onTestFinished(() => cluster.stop(), LIMIT_MS);
    await startOnFreePorts(cluster);
    await runMainJob(cluster);
    expect(await cluster.interrupt()).toBe(0);
  },
);
