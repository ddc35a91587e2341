/**
 * Starts the original etcd as a child process. Tests that need it are skipped if it is not
 * installed, except in CI.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { realClock } from "@sagong/base/real";
import { freePort } from "@sagong/base/testing";

const isInstalled = spawnSync("etcd", ["--version"]).status === 0;
const inCi = process.env["CI"] === "true";
/** Whether etcd is available. CI requires it. */
export const hasEtcd: boolean = isInstalled || inCi;

export interface Etcd {
  readonly client: EtcdClient;
  close(): Promise<void>;
}

export async function startEtcd(): Promise<Etcd> {
  const dir = await mkdtemp(join(tmpdir(), "sagong-etcd-"));
  const [client, peer] = [await freePort(), await freePort()];
  const url = (port: number): string => `http://127.0.0.1:${port}`;
  const child = spawn(
    "etcd",
    [
      ["--data-dir", dir],
      ["--listen-client-urls", url(client)],
      ["--advertise-client-urls", url(client)],
      ["--listen-peer-urls", url(peer)],
      ["--initial-advertise-peer-urls", url(peer)],
      ["--initial-cluster", `default=${url(peer)}`],
      ["--logger", "zap"],
    ].flat(),
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  await waitUntilReady(child);
  const store = createEtcdClient({ endpoints: [url(client)] }, { clock: realClock() });
  return {
    client: store,
    close: async () => {
      await store.close();
      child.kill("SIGTERM");
      await once(child, "exit");
      await rm(dir, { recursive: true, force: true });
    },
  };
}

/** Waits until etcd is ready. Reads the whole log, because a full pipe would block etcd. */
function waitUntilReady(child: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let log = "";
    child.stderr?.on("data", (chunk: Buffer) => {
      log += chunk.toString("utf8");
      if (log.includes("serving client traffic insecurely")) resolve();
    });
    child.once("exit", () => reject(new Error(`etcd ended before it served:\n${log}`)));
  });
}
