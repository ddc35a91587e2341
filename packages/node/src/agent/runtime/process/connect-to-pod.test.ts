import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { freePort } from "@sagong/base/testing";
import { eventually, PROCESS_TEST_TIMEOUT_MS } from "@sagong/fixtures/agent-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ContainerRuntime } from "../runtime.ts";
import { openProcessRuntime } from "./process-runtime.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let rootDir: string;
let runtime: ContainerRuntime;
const servers: Server[] = [];

beforeEach(async () => {
  rootDir = mkdtempSync(`${tmpdir()}/sagong-connect-`);
  const parts = { clock: realClock(), random: seededRandom(1), logger: silentLogger };
  runtime = await openProcessRuntime({ rootDir, podCidr: "127.98.0.0/16" }, parts);
});
afterEach(async () => {
  vi.restoreAllMocks();
  for (const server of servers.splice(0)) server.close();
  await runtime.close();
  rmSync(rootDir, { recursive: true, force: true });
});

/**
 * Starts a server that belongs to no pod. Returns its port, and a mock that is called for each
 * connection.
 */
async function startForeignServer(host: string): Promise<{ port: number; asked: () => void }> {
  const asked = vi.fn<() => void>();
  const server = createServer((socket) => {
    asked();
    socket.destroy();
  }).listen(0, host);
  servers.push(server);
  await once(server, "listening");
  // The address of a TCP server is never a string or null.
  return { port: (server.address() as AddressInfo).port, asked };
}

const startSandbox = (uid = "u"): Promise<string> =>
  runtime.runPodSandbox({ namespace: "default", name: uid, uid, logDirectory: rootDir });

describe.skipIf(process.platform !== "linux")("connectToPod()", () => {
  it.each(["0.0.0.0", "127.0.0.1"])(
    "does not connect to a host server that listens on %s",
    async (host) => {
      const { port, asked } = await startForeignServer(host);
      const id = await startSandbox();
      await expect(runtime.portForward(id, port)).rejects.toThrow(
        /^dial tcp 127\.98\.0\.\d+:\d+: connect: connection refused$/,
      );
      expect(asked).not.toHaveBeenCalled();
    },
  );

  it.each(["0.0.0.0", "127.0.0.1"])(
    "connects to a pod's own server on %s, and not to another pod's server",
    async (host) => {
      const port = await freePort();
      const [own, other] = [await startSandbox("own"), await startSandbox("other")];
      const script = `require("node:net").createServer((one) => one.end("own")).listen(${port}, "${host}")`;
      const id = await runtime.createContainer(own, {
        name: "main",
        attempt: 0,
        image: "none",
        command: [process.execPath, "-e", script],
        args: [],
        workingDir: undefined,
        env: [],
        mounts: [],
        user: undefined,
        logPath: "main/0.log",
        annotations: {},
      });
      await runtime.startContainer(id);
      const connection = await eventually(() => runtime.portForward(own, port));
      expect(String((await once(connection, "data"))[0])).toBe("own");
      connection.destroy();
      await expect(runtime.portForward(other, port)).rejects.toThrow("connection refused");
      await runtime.removePodSandbox(own);
    },
  );

  it("does not connect to a loopback server on the host whose owner it cannot see", async () => {
    const { port, asked } = await startForeignServer("127.0.0.1");
    const id = await startSandbox();
    // Simulate an agent without root: it sees the sockets of other users' processes, but not their
    // owners.
    vi.spyOn(process, "getuid").mockReturnValue(1_000);
    await expect(runtime.portForward(id, port)).rejects.toThrow("connection refused");
    expect(asked).not.toHaveBeenCalled();
  });
});
