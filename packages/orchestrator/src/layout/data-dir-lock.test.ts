import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { SAGONG_VERSION, VirtualClock } from "@sagong/base";
import { identifyProcess } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  clusterProcess,
  isInUse,
  lockDataDir,
  markReady,
  markStopping,
  findStoppingProcess,
  waitForRelease,
} from "./data-dir-lock.ts";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(`${tmpdir()}/sagong-lock-`);
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

describe("lockDataDir()", () => {
  it("refuses a folder that another running process holds", () => {
    const release = lockDataDir(dataDir);
    expect(() => lockDataDir(dataDir)).toThrow(
      `process ${process.pid} runs a cluster on it; stop that process first`,
    );
    release();
    lockDataDir(dataDir)();
    expect(readdirSync(dataDir)).toEqual([]);
  });

  it("takes over the lock of a process that is gone", () => {
    writeFileSync(`${dataDir}/lock`, '{"pid":999999999,"startTime":"1","isStopping":true}');
    expect(findStoppingProcess(dataDir)).toBeUndefined();
    lockDataDir(dataDir)();
  });

  it("refuses to lock a copy of a running cluster's folder, although the copy is not in use", async () => {
    const release = lockDataDir(dataDir);
    const copy = `${dataDir}-copy`;
    await cp(dataDir, copy, { recursive: true });
    try {
      expect([isInUse(dataDir), isInUse(copy)]).toEqual([true, false]);
      expect(() => lockDataDir(copy)).toThrow(
        `${copy}: it was copied from ${dataDir} while that cluster ran`,
      );
      renameSync(dataDir, `${dataDir}-moved`);
      expect(isInUse(`${dataDir}-moved`)).toBe(true);
      renameSync(`${dataDir}-moved`, dataDir);
    } finally {
      rmSync(copy, { recursive: true });
      release();
    }
  });

  it("reports that the lock's holder is stopping", () => {
    const release = lockDataDir(dataDir);
    expect(findStoppingProcess(dataDir)).toBeUndefined();
    expect(isInUse(dataDir)).toBe(true);
    markStopping(dataDir);
    expect(findStoppingProcess(dataDir)).toBe(process.pid);
    expect(() => lockDataDir(dataDir)).toThrow("is stopping the cluster on it; wait until");
    release();
    expect(findStoppingProcess(dataDir)).toBeUndefined();
    expect(isInUse(dataDir)).toBe(false);
  });
});

describe("clusterProcess()", () => {
  it("reports whether the cluster is starting, ready or stopping", () => {
    expect(clusterProcess(dataDir)).toBeUndefined();
    expect(clusterProcess(`${dataDir}/none/deeper`)).toBeUndefined();
    const release = lockDataDir(dataDir);
    const own = identifyProcess(process.pid);
    expect(clusterProcess(dataDir)).toEqual({ ...own, isReady: false, isStopping: false });
    markReady(dataDir);
    expect(clusterProcess(dataDir)).toEqual({
      ...own,
      isReady: true,
      isStopping: false,
      version: SAGONG_VERSION,
    });
    markStopping(dataDir);
    expect(clusterProcess(dataDir)).toEqual({ ...own, isReady: false, isStopping: true });
    release();
    expect(clusterProcess(dataDir)).toBeUndefined();
  });
});

describe("markStopping()", () => {
  it("does not change a folder that this process has not locked", () => {
    markStopping(dataDir);
    expect(readdirSync(dataDir)).toEqual([]);
  });
});

describe("waitForRelease()", () => {
  const { signal } = new AbortController();
  const pass = async (clock: VirtualClock, seconds: number) => {
    for (let i = 0; i < seconds * 10; i++) {
      clock.advance(100);
      await new Promise(setImmediate);
    }
  };

  it("waits until a stopping process has exited", async () => {
    const clock = new VirtualClock();
    const release = lockDataDir(dataDir);
    markStopping(dataDir);
    let isFree = false;
    const free = waitForRelease(dataDir, { clock, signal }).then(() => (isFree = true));
    await pass(clock, 5);
    expect(isFree).toBe(false);
    release();
    await pass(clock, 1);
    await free;
  });

  it("times out, and does not wait for a process that is not stopping", async () => {
    const clock = new VirtualClock();
    const release = lockDataDir(dataDir);
    await waitForRelease(dataDir, { clock, signal });
    markStopping(dataDir);
    const given = waitForRelease(dataDir, { clock, signal });
    await pass(clock, 61);
    await given;
    release();
  });
});
