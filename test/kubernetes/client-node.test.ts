/** Everyday use of `@kubernetes/client-node`: typed calls, patches, informers, streams. */
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findModule, run } from "../support/tools.ts";

const PROGRAM = fileURLToPath(new URL("support/client-node-program.mjs", import.meta.url));
const PORT = 26_570;
const ECHO = `require("node:net").createServer((socket) => socket.pipe(socket)).listen(${PORT}, "127.0.0.1")`;
const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "inside" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "main",
        image: "none",
        command: ["node", "-e", ECHO],
        readinessProbe: { tcpSocket: { port: PORT, host: "127.0.0.1" }, periodSeconds: 1 },
      },
    ],
  },
};
const clientNode = findModule("client-node");

describe.skipIf(clientNode === undefined)("@kubernetes/client-node", () => {
  const cluster = new LocalCluster(6_000, ["--single", "--members=1"]);

  beforeAll(async () => {
    await cluster.start();
    const options = { env: { KUBECONFIG: cluster.kubeconfig }, input: JSON.stringify(POD) };
    await cluster.sagong(["apply", "-f", "-"], options);
    await cluster.sagong(["wait", "pod/inside", "--for=condition=Ready", "--timeout=40s"], options);
  });
  afterAll(() => cluster.stop());

  it("reads, writes, patches, watches, and connects to pods", async () => {
    const env = {
      CLIENT_NODE: clientNode ?? "",
      KUBECONFIG: cluster.kubeconfig,
      PORT: String(PORT),
      NODE_OPTIONS: "",
    };
    const { stdout, stderr } = await run(process.execPath, [PROGRAM], { env });
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual({
      objects: { isDate: true, listed: 1, replaced: { color: "green" }, stale: 409, gone: 404 },
      patches: [{ a: "1", n: "1" }, { n: "2" }, { a: "1", n: "3" }],
      manifests: { replicas: 0, paused: true },
      informer: ["add watched", "update watched", "delete watched"],
      exec: ["NonZeroExitCode", "3", "got words\n"],
      portForward: "hello",
    });
  });
});
