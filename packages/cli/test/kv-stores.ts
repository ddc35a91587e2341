/** Stores and command runs for tests of `sagong kv`: a Sagong member in this process, or the original etcd. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { escapedOutput, type Io } from "@sagong/base/terminal";
import { freePort } from "@sagong/base/testing";
import { startStore, STORE_DEFAULTS } from "@sagong/kv";
import { vi } from "vitest";
import { kvCommand } from "../src/kv/kv-command.ts";

export interface TestStore {
  /** Host and port. */
  readonly endpoint: string;
  close(): Promise<void>;
}

/** All members have the same id, and the same id of their cluster. */
export async function startMember(parent: string = tmpdir()): Promise<TestStore> {
  const dir = await mkdtemp(join(parent, "sagong-kv-cli-"));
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
      bcryptCost: 4,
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
  /** Whether standard input stays open after `input`. */
  readonly holdsInput?: boolean;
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
  { input = "", holdsInput = false, env = {}, terminal }: RunOptions = {},
): RunningCommand {
  const stop = new AbortController();
  let out = "";
  let err = "";
  const waiting = new Map<string, () => void>();
  const write = (chunk: string | Uint8Array): void => {
    out += Buffer.from(chunk).toString("latin1");
    for (const [text, done] of waiting) if (out.includes(text)) done();
  };
  const pipe = escapedOutput({ write, isTerminal: false });
  const io: Io = {
    out: pipe.text,
    outBytes: pipe.bytes,
    err: (text) => (err += text),
    env,
    terminal,
    stdin: chunksOf(typeof input === "string" ? encodeUtf8(input) : input, holdsInput),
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

/** Like `start()`, for the original program at the path `etcdctl`. */
export function runEtcdctl(
  etcdctl: string,
  args: readonly string[],
  { input = "", holdsInput = false, env = {} }: RunOptions,
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    // Some commands wait forever if the store is gone.
    const options = { encoding: "latin1", timeout: 60_000 } as const;
    const all = { PATH: process.env["PATH"], GOMAXPROCS: "1", ...env };
    const child = execFile(etcdctl, args, { ...options, env: all }, (error, out, err) =>
      child.exitCode === null || child.exitCode < 0
        ? reject(error)
        : resolve({ code: child.exitCode, out, err }),
    );
    // The process may end before it reads its input.
    child.stdin?.on("error", () => undefined);
    child.stdin?.[holdsInput ? "write" : "end"](input);
  });
}

/** Two chunks, because a pipe may split its data anywhere. */
async function* chunksOf(bytes: Uint8Array, staysOpen: boolean): AsyncGenerator<Uint8Array> {
  const middle = Math.floor(bytes.length / 2);
  yield await Promise.resolve(bytes.subarray(0, middle));
  yield bytes.subarray(middle);
  if (staysOpen) await Promise.withResolvers().promise;
}
