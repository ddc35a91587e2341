/** Clusters of `sagong/testing` have no port for the object service, so this starts the two servers itself. */
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { startApiServer } from "@sagong/apiserver";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { startStore } from "@sagong/orchestrator";
import { expect, it, onTestFinished } from "vitest";

it("uses the store and the object service with only grpc-js and proto-loader", async ({
  signal,
}) => {
  const pkiDir = await mkdtemp(join(tmpdir(), "sagong-grpc-example-"));
  onTestFinished(() => rm(pkiDir, { recursive: true }));
  const store = await startStore();
  onTestFinished(() => store.stop());
  const server = await startApiServer(
    {
      storeEndpoints: store.endpoints,
      pkiDir,
      kubeconfig: join(pkiDir, "kubeconfig"),
      bindAddress: "127.0.0.1",
      securePort: 0,
      objectPort: 0,
      version: "0.0.0",
    },
    { clock: realClock(), random: seededRandom(1), logger: silentLogger },
  );
  onTestFinished(() => server.close());
  await server.bootstrapped;

  const args = [
    fileURLToPath(new URL("grpc.mjs", import.meta.url)),
    `--store=${new URL(store.endpoints[0] ?? "").host}`,
    `--objects=localhost:${new URL(server.objectUrl ?? "").port}`,
    `--pki=${pkiDir}`,
  ];
  // An empty environment has no proxy, which grpc-js would use.
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: {}, signal });
  expect(stdout.trim().split("\n")).toEqual([
    "put: hello",
    "watch: PUT hello",
    "transaction: stored",
    "watch: PUT world",
    "transaction: refused",
    "pods: ADDED on no node",
    "pods: MODIFIED on example-node",
  ]);
});
