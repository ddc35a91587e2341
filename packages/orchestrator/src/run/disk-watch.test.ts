import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { writeRecord } from "../layout/cluster-record.ts";
import { DiskWatch } from "./disk-watch.ts";

let dataDir: string;
let clock: VirtualClock;
let said: string[];
let watch: DiskWatch;
let state: { freeBytes: number; hasSpaceAlarm: boolean };
const MEBIBYTE = 1024 * 1024;

beforeEach(async () => {
  dataDir = mkdtempSync(join(tmpdir(), "sagong-disk-watch-"));
  writeRecord(dataDir, { format: 1, members: 3, hasRun: true });
  for (const name of ["store-1", "store-2", "store-3"]) {
    mkdirSync(join(dataDir, name, "member", "log"), { recursive: true });
    writeFileSync(join(dataDir, name, "member", "identity.json"), "");
  }
  clock = new VirtualClock();
  said = [];
  state = { freeBytes: 500 * MEBIBYTE, hasSpaceAlarm: false };
  watch = new DiskWatch({
    dataDir,
    members: 3,
    clock,
    say: (message) => said.push(message),
    hasSpaceAlarm: async () => state.hasSpaceAlarm,
    diskSpace: async () => ({ freeBytes: state.freeBytes, totalBytes: 1024 * MEBIBYTE }),
  });
  await watch.start();
});

afterEach(() => {
  watch.close();
  rmSync(dataDir, { recursive: true, force: true });
});

/** Advances the clock by several checks, so that the state settles and the members are polled. */
async function advanceChecks(): Promise<void> {
  for (let i = 0; i < 7; i++) {
    clock.advance(2_000);
    await vi.waitFor(() => expect(clock.nextAtMs()).toBeDefined());
  }
}

describe("DiskWatch", () => {
  it("reports once that the disk is nearly full, and once that it has recovered", async () => {
    state = { freeBytes: 12 * MEBIBYTE, hasSpaceAlarm: true };
    await advanceChecks();
    await advanceChecks();
    expect(said).toEqual([
      `The disk of ${dataDir} is nearly full (12 MiB free): the store refuses writes, but reads still work. ` +
        "It accepts writes again when 96 MiB are free.",
    ]);
    expect(watch.obstacle("store-1")).toBe(`the disk of ${dataDir} is full (12 MiB free)`);
    state = { freeBytes: 500 * MEBIBYTE, hasSpaceAlarm: true };
    await advanceChecks();
    state = { freeBytes: 500 * MEBIBYTE, hasSpaceAlarm: false };
    await advanceChecks();
    expect(said.slice(1)).toEqual([
      "There is enough disk space again (500 MiB free): the store accepts writes.",
    ]);
    expect(watch.obstacle("store-1")).toBeUndefined();
  });

  it("distinguishes an exceeded quota from a full disk", async () => {
    state.hasSpaceAlarm = true;
    await advanceChecks();
    expect(said).toEqual([
      `The store in ${dataDir} has reached its quota or the limit of its heap: it refuses writes, but reads still work. ` +
        "It accepts writes again when enough keys are deleted and compacted.",
    ]);
    state.hasSpaceAlarm = false;
    await advanceChecks();
    expect(said.slice(1)).toEqual(["The store is below its limits again: it accepts writes."]);
  });

  it("stops the cluster if its folder was removed", async () => {
    rmSync(dataDir, { recursive: true });
    clock.advance(2_000);
    await expect(watch.lost).rejects.toThrow(`stopped because the data in ${dataDir} was deleted`);
    expect(said).toEqual([
      `The data in ${dataDir} was deleted while the cluster was running: stopping the cluster.`,
    ]);
    expect(watch.obstacle("store-1")).toBe(`the data in ${dataDir} was removed`);
  });

  it("suggests a fix for a member whose folder was removed, and keeps the other members running", async () => {
    rmSync(join(dataDir, "store-2"), { recursive: true });
    await advanceChecks();
    expect(watch.obstacle("store-1")).toBeUndefined();
    expect(watch.obstacle("store-2")).toBe(
      `the data of store-2 in ${dataDir} is missing: its folder was deleted or emptied; restore it, ` +
        "or start once with --refill-members to copy it from the other members",
    );
  });
});
