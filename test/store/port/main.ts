/**
 * The main program of `npm run verify -- stress-port`: starts a Sagong store, sends it every kind
 * of input that may reach its port, and measures the cost.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { KvService, PutRequest } from "@sagong/kv/testing";
import { createChannel } from "@sagong/rpc";
import { readCommandLine } from "../../../scripts/lib/command-line.mjs";
import { storeCluster, type StoreProcess } from "../../support/store-process.ts";
import { sendBadRequests, sendBadJsonRequests } from "./ask-badly.ts";
import { describePort } from "./described-methods.ts";
import { type ConnectionStart, BEGINNINGS, Flood } from "./flood.ts";
import { floodWithFrames, FRAME_FLOODS } from "./frame-floods.ts";

const HELP = `npm run verify -- stress-port [flags]

  Starts a store on loopback, sends invalid and malicious requests to it, and prints the effect on
  other clients.

  --idle N       number of idle connections (default 10000)
  --half-open N  number of connections of each kind with an incomplete request (default 1000)
  --frames N     number of frames in each flood on one connection (default 1000000)
  --seeds N      number of rounds with bad requests to every method (default 10)`;
const PUTS = 200;
const MESSAGES_OF_METHOD = 20;

async function main(): Promise<number> {
  const { flags } = readCommandLine(HELP, {
    idle: { type: "whole", min: 0, default: 10_000 },
    "half-open": { type: "whole", min: 0, default: 1_000 },
    frames: { type: "whole", min: 0, default: 1_000_000 },
    seeds: { type: "whole", min: 0, default: 10 },
  });
  const wanted = { ...flags, halfOpen: flags["half-open"] };
  const dir = mkdtempSync(join(tmpdir(), "sagong-stress-port-"));
  const [member] = await storeCluster(dir, { count: 1 });
  if (!member) throw new Error("no member");
  try {
    await member.start();
    return await stress(member, wanted);
  } finally {
    await member.end("SIGTERM");
    rmSync(dir, { recursive: true, force: true });
  }
}

interface LoadSizes {
  readonly idle: number;
  readonly halfOpen: number;
  readonly frames: number;
  readonly seeds: number;
}

async function stress(member: StoreProcess, wanted: LoadSizes): Promise<number> {
  const { endpoint } = member;
  await report("at first", member);
  const kinds = Object.keys(BEGINNINGS) as ConnectionStart[]; // The keys are of this type.
  for (const kind of kinds) {
    const flood = new Flood(endpoint);
    await flood.open(kind === "idle" ? wanted.idle : wanted.halfOpen, kind);
    await report(`${flood.openCount} × ${kind}`, member);
    flood.close();
  }
  for (const [name, flooding] of Object.entries(FRAME_FLOODS)) {
    const taken = await floodWithFrames(endpoint, flooding, wanted.frames);
    await report(`${name}, ended after ${taken}`, member);
  }
  const channel = createChannel({ endpoint: `http://${endpoint}` });
  const port = await describePort(channel);
  await channel.close();
  const faults = [...(await sendBadJsonRequests({ endpoint, port }))];
  for (let seed = 1; seed <= wanted.seeds; seed++) {
    faults.push(...(await sendBadRequests({ endpoint, port, seed, count: MESSAGES_OF_METHOD })));
  }
  await report(`${wanted.seeds} × ${MESSAGES_OF_METHOD} bad messages a method`, member);
  for (const fault of faults) console.log(fault);
  return faults.length === 0 ? 0 : 1;
}

/**
 * Prints the memory and file descriptors of the store, and the response time for another client.
 */
async function report(what: string, { pid, endpoint }: StoreProcess): Promise<void> {
  const channel = createChannel({ endpoint: `http://${endpoint}` });
  const tookMs: number[] = [];
  for (let i = 0; i < PUTS; i++) {
    const startedMs = performance.now();
    const request = PutRequest.create({ key: encodeUtf8(`key-${i}`) });
    await channel.unary(KvService.methods.put, request, { timeoutMs: 10_000 });
    tookMs.push(performance.now() - startedMs);
  }
  await channel.close();
  // At this point the server has accepted all earlier connections.
  const status = readFileSync(`/proc/${pid}/status`, "latin1");
  const mebibytes = Math.round(Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]) / 1_024);
  const files = readdirSync(`/proc/${pid}/fd`).length;
  tookMs.sort((a, b) => a - b);
  const at = (share: number): string => `${tookMs[Math.floor(share * PUTS)]?.toFixed(1)} ms`;
  console.log(`${what}: ${mebibytes} MiB, ${files} files, puts ${at(0.5)}, p99 ${at(0.99)}`);
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`verify stress-port: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 2;
}
