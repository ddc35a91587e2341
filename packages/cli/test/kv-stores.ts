/** Stores and command runs for tests of `sagong kv`: a Sagong member in this process, or the original etcd. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { freePort } from "@sagong/base/testing";
import { startStore, STORE_DEFAULTS } from "@sagong/kv";
import { vi } from "vitest";
import { kvCommand } from "../src/kv/kv-command.ts";

export interface TestStore {
  /** Host and port. */
  readonly endpoint: string;
  close(): Promise<void>;
}

export async function startMember(): Promise<TestStore> {
  const dir = await mkdtemp(join(tmpdir(), "sagong-kv-cli-"));
  const port = await freePort();
  const endpoint = `127.0.0.1:${port}`;
  const client = { text: `http://${endpoint}`, host: "127.0.0.1", port };
  const peer = { text: "http://127.0.0.1:0", host: "127.0.0.1", port: 0 };
  const store = await startStore(
    {
      ...STORE_DEFAULTS,
      name: "m1",
      dataDir: join(dir, "m1"),
      listenClientUrls: [client],
      advertiseClientUrls: [client.text],
      listenPeerUrls: [peer],
      initialAdvertisePeerUrls: [peer.text],
      listenMetricsUrls: [],
      initialCluster: [{ name: "m1", peerUrls: [peer.text] }],
      initialClusterState: "new",
      initialClusterToken: "test",
      heartbeatIntervalMs: 50,
      electionTimeoutMs: 250,
      logLevel: "error",
    },
    { clock: realClock(), logger: silentLogger, randomSeed: 1 },
  );
  return {
    endpoint,
    close: async () => {
      await store.close();
      await rm(dir, { recursive: true, force: true });
    },
  };
}

/** Starts one member of the original etcd, which must be installed. */
export async function startEtcd(): Promise<TestStore> {
  const dir = await mkdtemp(join(tmpdir(), "sagong-kv-etcd-"));
  const endpoint = `127.0.0.1:${await freePort()}`;
  const peer = `http://127.0.0.1:${await freePort()}`;
  const flags = [
    `--data-dir=${dir}`,
    `--listen-client-urls=http://${endpoint}`,
    `--advertise-client-urls=http://${endpoint}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
  const child = spawn("etcd", flags, { stdio: "ignore" });
  await vi.waitFor(
    async () => {
      const { ok } = await fetch(`http://${endpoint}/health`);
      if (!ok) throw new Error("etcd is not ready");
    },
    { timeout: 20_000 },
  );
  return {
    endpoint,
    close: async () => {
      await terminateProcess(child);
      await rm(dir, { recursive: true, force: true });
    },
  };
}

async function terminateProcess(child: ChildProcess): Promise<void> {
  const exited = once(child, "exit");
  child.kill("SIGTERM");
  await exited;
}

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  readonly input?: string | Uint8Array;
  readonly env?: Io["env"];
  readonly terminal?: Io["terminal"];
}

/** A running command. */
export interface RunningCommand {
  /** Resolves when the output contains `text`. */
  readonly wrote: (text: string) => Promise<void>;
  readonly stop: () => void;
  readonly outcome: Promise<Outcome>;
}

/** Starts a command. Its output is a latin1 byte string, so that no byte is lost. */
export function start(
  args: readonly string[],
  { input = "", env = {}, terminal }: RunOptions = {},
): RunningCommand {
  const stop = new AbortController();
  let out = "";
  let err = "";
  const waiting = new Map<string, () => void>();
  const write = (bytes: Uint8Array): void => {
    out += Buffer.from(bytes).toString("latin1");
    for (const [text, done] of waiting) if (out.includes(text)) done();
  };
  const io: Io = {
    out: (text) => write(encodeUtf8(text)),
    outBytes: write,
    err: (text) => (err += text),
    env,
    terminal,
    stdin: chunksOf(typeof input === "string" ? encodeUtf8(input) : input),
    program: [""],
    isTerminal: false,
    columns: undefined,
    signal: stop.signal,
  };
  return {
    wrote: (text) =>
      new Promise((resolve) => {
        if (out.includes(text)) resolve();
        else waiting.set(text, resolve);
      }),
    stop: () => stop.abort(),
    outcome: kvCommand(args, io).then((code) => ({ code, out, err })),
  };
}

/** Two chunks, because a pipe may split its data anywhere. */
async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  const middle = Math.floor(bytes.length / 2);
  yield await Promise.resolve(bytes.subarray(0, middle));
  yield bytes.subarray(middle);
}
