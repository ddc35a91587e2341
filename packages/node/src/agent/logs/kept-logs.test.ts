import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { KEPT_RUN_BYTES, type RunIdentity } from "@sagong/client/agent";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { type KeptLogOptions, KeptLogs } from "./kept-logs.ts";

const MEBI = 2 ** 20;
const HOUR_MS = 3_600_000;
let dataDir: string;

beforeEach(() => void (dataDir = mkdtempSync(join(tmpdir(), "sagong-kept-"))));
afterEach(() => rmSync(dataDir, { recursive: true }));

function open(options: Partial<KeptLogOptions> = {}, aheadMs = 0): KeptLogs {
  const real = realClock();
  const clock: Clock = {
    wallMs: () => real.wallMs() + aheadMs,
    monotonicMs: () => real.monotonicMs(),
    schedule: (...timer) => real.schedule(...timer),
  };
  const kept = new KeptLogs({ dataDir, ...options }, { clock, logger: silentLogger });
  kept.start();
  onTestFinished(() => kept.close());
  return kept;
}

function writeLog(name: string, lines: readonly string[]): string {
  const path = join(dataDir, name);
  writeFileSync(path, lines.map((line) => `2026-01-01T00:00:00Z stdout F ${line}\n`).join(""));
  return path;
}

const LONG = Array.from({ length: 100 }, (_none, n) => `${n} ${"x".repeat(1_000)}`);

function run(namespace: string, n = 0): RunIdentity {
  return { namespace, uid: "uid", containerId: `id-${n}` };
}

async function read(kept: KeptLogs, identity: RunIdentity): Promise<string | undefined> {
  const path = await kept.find(identity);
  return path && readFileSync(path, "utf8");
}

const countFiles = (namespace: string): number =>
  readdirSync(join(dataDir, "logs", "kept")).filter((file) => file.startsWith(namespace)).length;

describe("KeptLogs", () => {
  it("keeps the last whole lines of a run, also across a rotation", async () => {
    const kept = open();
    writeLog("0.log.1", LONG);
    await kept.keep(run("shop"), writeLog("0.log", ["the end é"]));
    const text = (await read(kept, run("shop"))) ?? "";
    expect(text).toMatch(/^2026\S+ stdout F 3\d x.* F 99 x+\n\S+ stdout F the end é\n$/s);
    expect(text.length).toBeLessThanOrEqual(KEPT_RUN_BYTES);
  });

  it("gives the lines only for the namespace and uid of their pod", async () => {
    const kept = open();
    await kept.keep(run("shop"), writeLog("0.log", ["one"]));
    expect(await kept.find({ ...run("shop"), uid: "other" })).toBeUndefined();
    expect(await kept.find(run("docs"))).toBeUndefined();
  });

  it("limits a namespace to a quarter, and takes space from the largest one", async () => {
    const kept = open({ keptLogBytes: MEBI });
    await kept.keep(run("quiet"), writeLog("short.log", ["once"]));
    const path = writeLog("0.log", LONG);
    for (const namespace of ["a", "b", "c", "d", "e"])
      for (let n = 0; n < 6; n++) await kept.keep(run(namespace, n), path);
    expect(["a", "b", "c", "d", "e"].map(countFiles)).toEqual([3, 3, 3, 3, 3]);
    expect(await kept.find(run("e", 0))).toBeUndefined();
    expect(await kept.find(run("e", 5))).toBeDefined();
    expect(await read(kept, run("quiet"))).toContain("once");
  });

  it("finds the lines after a restart, until the history ends", async () => {
    await open().keep(run("shop"), writeLog("0.log", ["one"]));
    expect(await read(open({}, 23 * HOUR_MS), run("shop"))).toContain("one");
    expect(await read(open({ historyMs: 48 * HOUR_MS }, 25 * HOUR_MS), run("shop"))).toContain(
      "one",
    );
    expect(await read(open({}, 25 * HOUR_MS), run("shop"))).toBeUndefined();
    expect(countFiles("")).toBe(0);
  });

  it("keeps nothing with a size of 0, and removes what was kept", async () => {
    const path = writeLog("0.log", ["one"]);
    await open().keep(run("shop"), path);
    const off = open({ keptLogBytes: 0 });
    await off.keep(run("shop", 1), path);
    expect(await off.find(run("shop"))).toBeUndefined();
    expect(countFiles("")).toBe(0);
  });
});
