import { silentLogger, VirtualClock } from "@sagong/base";
import { AlarmType, type StatusResponse } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { Compactor, type CompactorDependencies } from "./compactor.ts";

const INTERVAL_MS = 300_000;
const MIB = 1024 * 1024;

interface FakeStore {
  revision: number;
  isFull: boolean;
  sizeBytes: number;
  errors: readonly string[];
  readonly compactions: number[];
  readonly store: CompactorDependencies["store"];
}

function fakeStore(): FakeStore {
  const fake: FakeStore = {
    revision: 10,
    isFull: false,
    sizeBytes: 95 * MIB,
    errors: [],
    compactions: [],
    store: {
      alarms: () =>
        Promise.resolve({
          header: undefined,
          alarms: fake.isFull ? [{ memberId: 1n, alarm: AlarmType.NOSPACE }] : [],
        }),
      status: () =>
        Promise.resolve({
          dbSize: fake.sizeBytes,
          dbSizeQuota: 100 * MIB,
          errors: fake.errors,
        } as StatusResponse),
      range: () =>
        Promise.resolve({
          header: { clusterId: 1n, memberId: 1n, revision: fake.revision, raftTerm: 1 },
          kvs: [],
          more: false,
          count: 0,
        }),
      compact: ({ revision = 0 }) => {
        if (fake.compactions.includes(revision)) {
          return Promise.reject(new RpcError(StatusCode.outOfRange, "compacted"));
        }
        fake.compactions.push(revision);
        return Promise.resolve({ header: undefined });
      },
    },
  };
  return fake;
}

describe("Compactor", () => {
  it("compacts only revisions that are older than one interval", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    const compactor = new Compactor(INTERVAL_MS, {
      store: fake.store,
      clock,
      logger: silentLogger,
    });
    await advanceTime(clock);
    expect(fake.compactions).toEqual([]);
    fake.revision = 50;
    await advanceTime(clock);
    expect(fake.compactions).toEqual([10]);
    fake.revision = 90;
    await advanceTime(clock);
    expect(fake.compactions).toEqual([10, 50]);
    await compactor.close();
  });

  it("treats a compaction by another API server as done", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    fake.compactions.push(10);
    const compactor = new Compactor(INTERVAL_MS, {
      store: fake.store,
      clock,
      logger: silentLogger,
    });
    await advanceTime(clock);
    fake.revision = 20;
    await advanceTime(clock);
    await advanceTime(clock);
    expect(fake.compactions).toEqual([10, 20]);
    await compactor.close();
  });

  it("does not compact changes that the history has not recorded yet, unless the store is full", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    let fails = false;
    const rests: number[] = [];
    const record = async (restMs: number): Promise<void> => {
      rests.push(restMs);
      if (fails) throw new Error("full");
    };
    const compactor = new Compactor(INTERVAL_MS, {
      store: fake.store,
      clock,
      logger: silentLogger,
      record,
    });
    await advanceTime(clock);
    fails = true;
    await advanceTime(clock);
    await advanceTime(clock);
    expect(fake.compactions).toEqual([]);
    await advanceTime(clock);
    expect(fake.compactions).toEqual([10]);
    expect(rests).toEqual(Array.from({ length: 4 }, () => INTERVAL_MS / 2));
    await compactor.close();
  });

  it("waits for a recording that outlasts its interval, and ends it on close", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    let recordings = 0;
    const record = (_restMs: number, signal: AbortSignal): Promise<void> =>
      new Promise((resolve, reject) => {
        if (++recordings === 1) resolve();
        signal.addEventListener("abort", () => reject(new Error("aborted")));
      });
    const around = { store: fake.store, clock, logger: silentLogger, record };
    const compactor = new Compactor(INTERVAL_MS, around);
    for (let i = 0; i < 6; i++) await advanceTime(clock);
    await compactor.close();
    expect({ recordings, compactions: fake.compactions }).toEqual({
      recordings: 2,
      compactions: [],
    });
  });
});

describe("Compactor with a full store", () => {
  it("compacts everything at once, and repeats until there is space", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    const record = (): Promise<void> => Promise.reject(new Error("full"));
    const around = { store: fake.store, clock, logger: silentLogger, record };
    const compactor = new Compactor(INTERVAL_MS, around);
    await advanceTime(clock, 20_000);
    expect(fake.compactions).toEqual([]);
    fake.isFull = true;
    await advanceTime(clock, 10_000);
    expect(fake.compactions).toEqual([]);
    await advanceTime(clock, 10_000);
    fake.revision = 12; // Somebody has deleted objects.
    await advanceTime(clock, 10_000);
    expect(fake.compactions).toEqual([10, 12]);
    fake.isFull = false;
    fake.revision = 14;
    await advanceTime(clock, 20_000);
    expect(fake.compactions).toEqual([10, 12]);
    await compactor.close();
  });

  it.each([
    "sagong: the store's data fills its disk",
    "sagong: the store's keys and leases fill its heap",
  ])("compacts if the store reports %j, even though it is below its quota", async (error) => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    const compactor = new Compactor(INTERVAL_MS, {
      store: fake.store,
      clock,
      logger: silentLogger,
    });
    Object.assign(fake, { isFull: true, sizeBytes: 20 * MIB, errors: [error] });
    for (let i = 0; i < 2; i++) await advanceTime(clock, 10_000);
    expect(fake.compactions).toEqual([10]);
    await compactor.close();
  });

  it("keeps the history if another program has filled the disk", async () => {
    const clock = new VirtualClock();
    const fake = fakeStore();
    const around = { store: fake.store, clock, logger: silentLogger };
    const compactor = new Compactor(INTERVAL_MS, around);
    Object.assign(fake, { isFull: true, sizeBytes: 20 * MIB });
    for (let i = 0; i < 4; i++) await advanceTime(clock, 10_000);
    expect(fake.compactions).toEqual([]);
    await compactor.close();
  });
});

/** Advances the clock, by one interval by default, and lets the resulting work finish. */
async function advanceTime(clock: VirtualClock, ms = INTERVAL_MS): Promise<void> {
  clock.advance(ms);
  for (let i = 0; i < 20; i++) await Promise.resolve();
}
