import { silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { DataDirError } from "../disk/data-dir-error.ts";
import { Quota } from "./space-quota.ts";

const settle = (): Promise<void> => new Promise((done) => setImmediate(done));

const GIBIBYTE = 1024 ** 3;

async function setup(quotaBytes: number, size = 0) {
  const clock = new VirtualClock();
  const state = { size, freeBytes: 100 * GIBIBYTE, heapBytes: 0, keys: 1, shrinks: 0 };
  const failures: unknown[] = [];
  const quota = new Quota({
    quotaBytes,
    sizeBytes: async () => state.size,
    room: async () => {
      if (state.freeBytes < 0) throw new DataDirError("the folder is gone");
      return { freeBytes: state.freeBytes, totalBytes: 200 * GIBIBYTE };
    },
    heap: { usedBytes: () => state.heapBytes, limitBytes: 1_000 },
    countKeys: () => ({ keys: state.keys, keyBytes: state.keys }),
    isCompacted: () => true,
    onLost: (error) => failures.push(error),
    onDiskShort: () => void state.shrinks++,
    clock,
    logger: silentLogger,
  });
  await quota.start();
  const measure = async (): Promise<void> => {
    clock.advance(1_000);
    await settle();
  };
  return { quota, state, measure, failures };
}

describe("Quota", () => {
  it("admit() sums the admitted bytes between two measurements", async () => {
    const { quota } = await setup(1_000, 400);
    quota.admit(500);
    expect(() => quota.admit(200)).toThrow("etcdserver: mvcc: database space exceeded");
    expect(quota.isAlarmed).toBe(true);
    expect(() => quota.admit(1)).toThrow("database space exceeded");
  });

  it("accepts writes again automatically once there is space", async () => {
    const { quota, state, measure } = await setup(1_000, 1_000);
    expect(() => quota.admit(1)).toThrow("space exceeded");
    state.size = 960;
    await measure();
    expect(quota.isAlarmed).toBe(true);
    state.size = 900;
    await measure();
    expect(quota.isAlarmed).toBe(false);
    quota.admit(50);
  });

  it("keeps the alarm until the rejected write would fit, to avoid flapping", async () => {
    const { quota, measure } = await setup(1_000, 800);
    expect(() => quota.admit(210)).toThrow("space exceeded");
    await measure();
    expect(quota.isAlarmed).toBe(true);
    quota.disarm();
    quota.admit(100);
  });

  it.each([1, 8, 16, 64])(
    "asks to free the disk whenever a refused write of %i MiB keeps the alarm on",
    async (mebibytes) => {
      const { quota, state, measure } = await setup(-1, GIBIBYTE);
      state.freeBytes = 0;
      await measure();
      expect(() => quota.admit(mebibytes * 1024 ** 2)).toThrow("space exceeded");
      while (quota.isAlarmed) {
        state.shrinks = 0;
        await measure();
        expect(state.shrinks > 0 || !quota.isAlarmed).toBe(true);
        state.freeBytes += GIBIBYTE / 64;
      }
    },
  );

  it("rejects a write larger than the whole quota without raising the alarm", async () => {
    const { quota } = await setup(1_000);
    expect(() => quota.admit(1_001)).toThrow("space exceeded");
    expect(quota.isAlarmed).toBe(false);
    quota.admit(900);
  });

  it("rejects writes while another member is full, but raises no alarm of its own", async () => {
    const { quota } = await setup(1_000);
    quota.setAlarmOfAll(true);
    expect(() => quota.admit(1)).toThrow("space exceeded");
    expect(quota.isAlarmed).toBe(false);
    quota.setAlarmOfAll(false);
    quota.admit(1);
  });

  it("accepts a put if only the tombstones of the compacted revision fill the store", async () => {
    const { quota, state, measure } = await setup(1_000, 990);
    expect(() => quota.admit(100)).toThrow("space exceeded");
    state.keys = 0;
    await measure();
    quota.admit(100);
  });

  it("has no limit when the quota is negative", async () => {
    const { quota } = await setup(-1, 1e12);
    quota.admit(1e9);
    expect(quota.isAlarmed).toBe(false);
  });

  it("rejects writes while the disk is nearly full, with any quota, and recovers later", async () => {
    const { quota, state, measure } = await setup(-1);
    state.freeBytes = 60 * 1024 ** 2;
    await measure();
    expect(() => quota.admit(1)).toThrow("etcdserver: mvcc: database space exceeded");
    expect(quota.isAlarmed).toBe(true);
    state.freeBytes = 70 * 1024 ** 2;
    await measure();
    expect(quota.isAlarmed).toBe(true);
    state.freeBytes = 100 * 1024 ** 2;
    await measure();
    expect(quota.isAlarmed).toBe(false);
    quota.admit(1_000);
  });

  it("raises the alarm of a full disk without waiting for a write", async () => {
    const { quota, state, measure } = await setup(1e9);
    state.freeBytes = 0;
    await measure();
    expect(quota.isAlarmed).toBe(true);
  });

  it("raises the alarm when writes through other members have filled the store", async () => {
    const { quota, state, measure } = await setup(1_000, 900);
    state.size = 1_001;
    await measure();
    expect(quota.isAlarmed).toBe(true);
    state.size = 900;
    await measure();
    expect(quota.isAlarmed).toBe(false);
  });

  it("limits the bytes admitted between two measurements to the free disk space", async () => {
    const { quota } = await setup(-1);
    expect(() => quota.admit(60 * GIBIBYTE)).toThrow("space exceeded");
  });

  it("raises no alarm for a request that is too large for the disk even with an empty store", async () => {
    const { quota, state, measure } = await setup(-1);
    state.freeBytes = 100 * 1024 ** 2;
    await measure();
    expect(() => quota.admit(10 * 1024 ** 2)).toThrow("space exceeded");
    expect(quota.isAlarmed).toBe(false);
    quota.admit(1_000);
  });

  it("reports a disk shortage only if shrinking the store could free enough space", async () => {
    const { quota, state, measure } = await setup(-1, 10 * 1024 ** 2);
    state.freeBytes = 60 * 1024 ** 2;
    await measure();
    expect([quota.isAlarmed, quota.shortage]).toEqual([true, undefined]);
    state.size = 40 * 1024 ** 2;
    await measure();
    expect(quota.shortage).toBe("disk");
  });

  it("rejects writes at the heap limit until the state is well below it", async () => {
    const { quota, state, measure } = await setup(-1);
    state.heapBytes = 1_001;
    quota.checkHeap();
    expect(() => quota.admit(1)).toThrow("space exceeded");
    quota.admit(0);
    state.heapBytes = 960;
    await measure();
    expect([quota.isAlarmed, quota.shortage]).toEqual([true, "heap"]);
    state.heapBytes = 940;
    await measure();
    expect([quota.isAlarmed, quota.shortage]).toEqual([false, undefined]);
  });

  it("reports once that the member's folder is gone", async () => {
    const { state, measure, failures } = await setup(1e9);
    state.freeBytes = -1;
    await measure();
    await measure();
    expect(failures).toEqual([new DataDirError("the folder is gone")]);
  });
});
