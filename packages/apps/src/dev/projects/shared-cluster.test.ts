import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import {
  claimDataDir,
  type CommandContext,
  markReady,
  stopCluster,
} from "@sagong/orchestrator/parts";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { prepareClusterOpener } from "./shared-cluster.ts";

const clock = realClock();
const signal = new AbortController().signal;
let [dir, dataDir] = ["", ""];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-shared-cluster-"));
  dataDir = join(dir, "data");
});
afterEach(() => rmSync(dir, { recursive: true }));

/** Stands in for `sagong start`: counts the starts, and writes the lock of a ready cluster. */
const START = `
  const [fs, [dir]] = [require("fs"), process.argv.slice(1)];
  fs.appendFileSync(dir + "/starts", "x");
  import(${JSON.stringify(import.meta.resolve("@sagong/base/real"))}).then(({ identifyProcess }) => {
    const lock = JSON.stringify({ ...identifyProcess(process.pid), isReady: true });
    fs.writeFileSync(dir + "/data/lock", lock, { flag: "wx" });
    setTimeout(() => {}, 60_000);
  });`;

async function open(onStep = (): void => {}) {
  const io = { program: [process.execPath, "-e", START, dir], env: {}, signal };
  const step = (_: string, work: () => unknown) => (onStep(), work());
  // The opener needs no other parts.
  const context = { io, clock, progress: { say: () => {}, step } } as unknown as CommandContext;
  const options = { dataDir, network: "host", portOffset: 0, isDetached: true } as const;
  return (await prepareClusterOpener(options, { workloads: [] }, context))();
}

describe.runIf(process.platform === "linux")("prepareClusterOpener()", () => {
  it("starts one cluster for several commands, also after a command was killed", async () => {
    (await claimDataDir({ dataDir, members: 1 }))();
    writeFileSync(join(dataDir, "lock.start"), JSON.stringify({ pid: 1, startTime: "earlier" }));
    const opened = await Promise.allSettled([open(), open(), open()]);
    await stopCluster(dataDir, { clock, signal });
    const results = opened.map((one) => ("value" in one ? one.value.isOwn : one.reason));
    expect(results.map(String).toSorted()).toEqual(["false", "false", "true"]);
    expect(readFileSync(join(dir, "starts"), "utf8")).toBe("x");
    expect(readdirSync(dataDir)).not.toContain("lock.start");
  });

  it("waits for a cluster that is still starting, and uses it", async () => {
    await claimDataDir({ dataDir, members: 1 });
    const cluster = await open(() => void clock.schedule(100, () => markReady(dataDir)));
    expect(cluster.isOwn).toBe(false);
  });
});
