/**
 * Tests disks and data directories that belong to another member, or are in use, damaged,
 * incomplete or full. The member reports the problem and the solution, and loses no acknowledged
 * data.
 */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeUtf8, encodeUtf8, hasCode, prefixEnd } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import {
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  DeleteRangeRequest,
  KvService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
} from "@sagong/kv/testing";
import { type Channel, createChannel, StatusCode } from "@sagong/rpc";
import { afterAll, describe, expect, it } from "vitest";
import { fillDisk } from "../support/small-disk.ts";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { retryUntil } from "../support/until.ts";

const kv = KvService.methods;
const maintenance = MaintenanceService.methods;
const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;
const DISK_SIZE = "size=24m";
/**
 * Share of free space that a member on a small disk needs before it accepts writes again
 * (packages/base/src/disk-reserve.ts).
 */
const CLEAR_SHARE = 1.5 / 8;
const OPTIONS = { timeoutMs: 10_000 } as const;
const LIMIT_MS = 30_000;
/**
 * Number of consecutive equal readings of the free space. Together they take longer than the
 * database's write delay.
 */
const QUIET_LOOKS = 10;

const root = mkdtempSync(join(tmpdir(), "sagong-bad-disk-"));
const running: StoreProcess[] = [];
afterAll(async () => {
  await Promise.all(running.map((member) => member.end("SIGKILL")));
  removeTreeSync(root);
});

async function startOneMember(
  dir: string,
  flags: Readonly<Record<string, string | number>> = {},
): Promise<StoreProcess> {
  const [member] = await storeCluster(dir, { count: 1, flags });
  if (!member) throw new Error("no member");
  running.push(member);
  return member;
}

async function withChannel<T>(
  member: StoreProcess,
  use: (channel: Channel) => Promise<T>,
): Promise<T> {
  const channel = createChannel({ endpoint: `http://${member.endpoint}` });
  try {
    return await use(channel);
  } finally {
    await channel.close();
  }
}

const keyOf = (i: number): Uint8Array => encodeUtf8(`key-${String(i).padStart(5, "0")}`);
const allKeys = { key: encodeUtf8("key-"), rangeEnd: prefixEnd(encodeUtf8("key-")) } as const;

/** Puts a value that cannot be compressed. */
function putNumber(channel: Channel, i: number, sizeBytes = 100): Promise<unknown> {
  const value = randomBytes(sizeBytes);
  value[sizeBytes - 1] = 1; // Marks the end of the log's last record.
  return channel.unary(kv.put, PutRequest.create({ key: keyOf(i), value }), OPTIONS);
}

async function keysOf(channel: Channel): Promise<string[]> {
  const request = RangeRequest.create({ ...allKeys, keysOnly: true });
  const { kvs } = await channel.unary(kv.range, request, OPTIONS);
  return kvs.map(({ key }) => decodeUtf8(key));
}

/** Starts the member, writes keys and kills it. Returns the files of its log, oldest first. */
async function writeAndKill(member: StoreProcess, count: number): Promise<readonly string[]> {
  await member.start();
  await withChannel(member, async (channel) => {
    for (let i = 0; i < count; i++) await putNumber(channel, i);
  });
  await member.end("SIGKILL");
  const log = join(member.dataDir, "member", "log");
  return readdirSync(log)
    .toSorted()
    .map((name) => join(log, name));
}

/** Returns the end of the records in a log segment. The rest of the file is preallocated zeros. */
const endOfRecords = (segment: Buffer): number => segment.findLastIndex((byte) => byte !== 0) + 1;

const numbers = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => decodeUtf8(keyOf(i)));

describe("a data directory", () => {
  it("is rejected and left unchanged if it is in use or belongs to another cluster or member", async () => {
    const member = await startOneMember(join(root, "owned"));
    await writeAndKill(member, 3);
    const as = (name: string, flags: Readonly<Record<string, string>>): StoreProcess =>
      new StoreProcess(name, member.endpoint, { ...member.flags, ...flags });
    const peer = String(member.flags["listen-peer-urls"]);

    const stranger = as("stranger", { "initial-cluster-token": "another" });
    stranger.spawn();
    expect(await stranger.exited).toBe(1);
    expect(stranger.output).toMatch(
      /sagong store: Cannot use the data directory .*: it belongs to cluster \w+ \(members m1=.*\), expected cluster \w+; use the --initial-cluster and --initial-cluster-token it was made with, or another --data-dir/,
    );

    const grown = as("grown", { "initial-cluster": `m1=${peer},m2=http://127.0.0.1:1` });
    grown.spawn();
    expect(await grown.exited).toBe(1);
    expect(grown.output).toContain("it belongs to cluster");

    await member.start();
    const incomingSnapshot = join(member.dataDir, "member", "store.new");
    mkdirSync(incomingSnapshot);
    const second = as("second", {});
    second.spawn();
    expect(await second.exited).toBe(1);
    expect(second.output).toMatch(
      /: another process uses it; stop that process, or choose another/,
    );
    expect(statSync(incomingSnapshot).isDirectory()).toBe(true);
    expect(await withChannel(member, keysOf)).toEqual(numbers(3));
    expect(await member.end("SIGTERM")).toBe(0);
  });

  it("is rejected with the position of the damage if its log is corrupt in the middle", async () => {
    const member = await startOneMember(join(root, "damaged"));
    const [segment = ""] = await writeAndKill(member, 30);
    const bytes = readFileSync(segment);
    const middle = Math.floor(endOfRecords(bytes) / 2);
    for (let i = middle; i < middle + 8; i++) bytes[i] = (bytes[i] ?? 0) ^ 0xff;
    writeFileSync(segment, bytes);
    member.spawn();
    expect(await member.exited).toBe(1);
    const [, offset = "", size = ""] =
      /sagong store: Cannot open the raft log: .*\.wal is damaged at offset (\d+) of (\d+), with acknowledged data behind it; restore this member from its peers/.exec(
        member.output,
      ) ?? [];
    expect(Number(size)).toBe(bytes.length);
    // The damaged record begins before the damaged byte, and is a put of a few hundred bytes.
    expect(middle - Number(offset)).toBeGreaterThanOrEqual(0);
    expect(middle - Number(offset)).toBeLessThan(400);
    expect(readFileSync(segment).equals(bytes)).toBe(true);
  });

  it("is accepted if its log ends in a torn, unacknowledged record", async () => {
    const member = await startOneMember(join(root, "torn"));
    const [segment = ""] = await writeAndKill(member, 30);
    const bytes = readFileSync(segment);
    // The beginning of a record, as after a write that a power failure interrupted.
    bytes.copy(bytes, endOfRecords(bytes), 0, 9);
    writeFileSync(segment, bytes);
    await member.start();
    expect(await withChannel(member, keysOf)).toEqual(numbers(30));
    await withChannel(member, (channel) => putNumber(channel, 30));
    await member.end("SIGKILL");
    await member.start();
    expect(await withChannel(member, keysOf)).toEqual(numbers(31));
    expect(await member.end("SIGTERM")).toBe(0);
  });

  it("is accepted with the remaining records if its log lost its last records", async () => {
    const member = await startOneMember(join(root, "cut"));
    const [segment = ""] = await writeAndKill(member, 30);
    truncateSync(segment, endOfRecords(readFileSync(segment)) - 500);
    await member.start();
    const before = await withChannel(member, keysOf);
    expect(before).toEqual(numbers(before.length));
    await withChannel(member, async (channel) => {
      for (let i = 30; i < 60; i++) await putNumber(channel, i);
    });
    await member.end("SIGKILL");
    await member.start();
    expect(await withChannel(member, keysOf)).toEqual([...before, ...numbers(60).slice(30)]);
    expect(await member.end("SIGTERM")).toBe(0);
  });

  it("recovers from the Raft log without gaps if the database lost part of its own log", async () => {
    const member = await startOneMember(join(root, "holes"));
    await writeAndKill(member, 300);
    const store = join(member.dataDir, "member", "store");
    const [log = ""] = readdirSync(store).filter((name) => name.endsWith(".log"));
    const bytes = readFileSync(join(store, log));
    const middle = Math.floor(endOfRecords(bytes) / 2);
    for (let i = middle; i < middle + 8; i++) bytes[i] = (bytes[i] ?? 0) ^ 0xff;
    writeFileSync(join(store, log), bytes);
    await member.start();
    expect(await withChannel(member, keysOf)).toEqual(numbers(300));
    expect(await member.end("SIGTERM")).toBe(0);
  });
});

describe("an emptied data directory", () => {
  it("is rejected, with instructions for restoring its data", async () => {
    const members = await storeCluster(join(root, "emptied"), { count: 3 });
    running.push(...members);
    await Promise.all(members.map((member) => member.start()));
    const [first, second, third] = members;
    if (!first || !second || !third) throw new Error("no member");
    await withChannel(first, async (channel) => {
      for (let i = 0; i < 20; i++) await putNumber(channel, i);
    });
    for (const member of members)
      await expect.poll(() => member.output).toContain("published local member");
    await retryUntil("the third has all", LIMIT_MS, () => hasAll(third));
    await third.end("SIGKILL");
    removeTreeSync(third.dataDir);

    third.spawn();
    expect(await third.exited).toBe(1);
    expect(third.output).toMatch(
      /sagong store: stopped because the data directory .*m3 is empty, and m3 has taken part in this cluster before: what it had acknowledged would be forgotten\. Put the directory back; or, if it is lost for good, start m3 once with --initial-cluster-state=existing, while all other members run: they fill it again/,
    );

    third.spawn(["--initial-cluster-state=existing"]);
    await retryUntil("it is filled", LIMIT_MS, () => hasAll(third));
    await third.end("SIGKILL");
    await third.start();
    await second.end("SIGKILL");
    // Two members are left, one of them with a full disk. Together they have all data and continue.
    await retryUntil("a put is taken", LIMIT_MS, () => withChannel(first, (c) => putNumber(c, 0)));
    await hasAll(third);
  });

  const hasAll = (member: StoreProcess): Promise<void> =>
    withChannel(member, async (channel) => {
      const request = RangeRequest.create({ ...allKeys, keysOnly: true, serializable: true });
      const { kvs } = await channel.unary(kv.range, request, OPTIONS);
      expect(kvs.map(({ key }) => decodeUtf8(key))).toEqual(numbers(20));
    });
});

describe("a store at its quota", () => {
  it("rejects writes that need space before they take effect, and recovers automatically", async () => {
    const flags = { "quota-backend-bytes": 4 * MEBIBYTE };
    const member = await startOneMember(join(root, "quota"), flags);
    await member.start();
    await withChannel(member, async (channel) => {
      const { acknowledged, refusal } = await putUntilRefused(channel, MEBIBYTE / 2);
      expect(refusal).toMatchObject({
        code: StatusCode.resourceExhausted,
        message: "etcdserver: mvcc: database space exceeded",
      });
      expect(acknowledged).toBeGreaterThan(3);
      // Reads still work, and so do writes that free space. The alarm is visible.
      expect(await keysOf(channel)).toEqual(numbers(acknowledged));
      const { alarms } = await channel.unary(maintenance.alarm, AlarmRequest.create(), OPTIONS);
      expect(alarms).toMatchObject([{ alarm: AlarmType.NOSPACE }]);
      const health = await fetch(`http://${member.endpoint}/health`);
      expect(await health.json()).toEqual({ health: "false", reason: "ALARM NOSPACE" });
      const request = DeleteRangeRequest.create(allKeys);
      const { header, deleted } = await channel.unary(kv.deleteRange, request, OPTIONS);
      expect(deleted).toBe(acknowledged);
      const compaction = { revision: header?.revision ?? 0, physical: true };
      await channel.unary(kv.compact, CompactionRequest.create(compaction), OPTIONS);
      await retryUntil("a put is taken again", LIMIT_MS, () => putNumber(channel, 0));
      const after = await channel.unary(maintenance.alarm, AlarmRequest.create(), OPTIONS);
      expect(after.alarms).toEqual([]);
    });
    expect(await member.end("SIGTERM")).toBe(0);
  });
});

describe("a full disk", () => {
  it("rejects writes, serves reads, and accepts writes again when there is space", async ({
    skip,
  }) => {
    const disk = mountSmallDisk();
    if (disk === undefined) return skip("needs root");
    try {
      const member = await startOneMember(join(disk, "data"));
      await member.start();
      await withChannel(member, async (channel) => {
        // Many writes at once are refused while there is still some space. Therefore the test
        // repeats them until only the reserve is left.
        let acknowledged = 0;
        await retryUntil("only the reserve is left", LIMIT_MS, async () => {
          const put = await putUntilRefused(channel, 64 * KIBIBYTE, acknowledged);
          acknowledged = put.acknowledged;
          expect(put.refusal).toMatchObject({
            code: StatusCode.resourceExhausted,
            message: "etcdserver: mvcc: database space exceeded",
          });
          const { bavail, blocks } = statfsSync(disk);
          expect(bavail / blocks).toBeLessThan(CLEAR_SHARE);
          // Otherwise the member would free enough of its log to accept writes again.
          expect(logBytesOf(member)).toBeLessThan(2 * MEBIBYTE);
        });
        fillDisk(disk, 2 * MEBIBYTE);
        await retryUntil("the alarm is raised", LIMIT_MS, async () => {
          const raised = await channel.unary(maintenance.alarm, AlarmRequest.create(), OPTIONS);
          expect(raised.alarms).toHaveLength(1);
        });
        expect(acknowledged).toBeGreaterThan(50);
        await waitUntilQuiet(disk);
        // Another program uses the remaining space. The member must survive its own writes.
        useRemainingSpace(join(disk, "rest"));
        expect(await keysOf(channel)).toEqual(numbers(acknowledged));
        await expect(putNumber(channel, acknowledged)).rejects.toThrow("space exceeded");
        const { alarms } = await channel.unary(maintenance.alarm, AlarmRequest.create(), OPTIONS);
        expect(alarms).toMatchObject([{ alarm: AlarmType.NOSPACE }]);
        rmSync(join(disk, "rest"));
        spawnSync("mount", ["-o", "remount,size=100m", disk]);
        await retryUntil("a put is taken again", LIMIT_MS, () => putNumber(channel, acknowledged));
        expect(await keysOf(channel)).toEqual(numbers(acknowledged + 1));
      });
      expect(await member.end("SIGTERM")).toBe(0);

      // Without free space the member still starts, and serves reads.
      useRemainingSpace(join(disk, "rest"));
      await member.start();
      expect((await withChannel(member, keysOf)).length).toBeGreaterThan(50);
      rmSync(join(disk, "rest"));
      await retryUntil("a put is taken", LIMIT_MS, () =>
        withChannel(member, (c) => putNumber(c, 0)),
      );
      expect(await member.end("SIGTERM")).toBe(0);
    } finally {
      await Promise.all(running.map((member) => member.end("SIGKILL")));
      spawnSync("umount", [disk]);
    }
  });
});

describe("a small disk for --wal-dir", () => {
  it("takes more writes than it can hold, and rejects writes while another program fills it", async ({
    skip,
  }) => {
    const disk = mountSmallDisk("wal");
    if (disk === undefined) return skip("needs root");
    const member = await startOneMember(join(root, "with-wal"), { "wal-dir": join(disk, "log") });
    try {
      await member.start();
      await withChannel(member, async (channel) => {
        // Large values can fill the disk between two periodic measurements.
        for (let i = 0; i < 100; i++) {
          await retryUntil("a put is taken", LIMIT_MS, () => putNumber(channel, i, MEBIBYTE));
        }
        await retryUntil("a put is refused", LIMIT_MS, async () => {
          fillDisk(disk, 2 * MEBIBYTE);
          await expect(putNumber(channel, 0)).rejects.toThrow("space exceeded");
        });
        expect(await keysOf(channel)).toEqual(numbers(100));
        rmSync(join(disk, "rest"));
        await retryUntil("a put is taken again", LIMIT_MS, () => putNumber(channel, 0));
      });
    } finally {
      await member.end("SIGKILL");
      spawnSync("umount", [disk]);
    }
  });
});

describe("a disk that the store's own data has filled", () => {
  it.for([1, 3])(
    "accepts writes again after each deletion, with %i members",
    async (count, { skip }) => {
      const disk = mountSmallDisk(`own-${count}`, `size=${count * 16}m`);
      if (disk === undefined) return skip("needs root");
      const members = await storeCluster(disk, { count });
      try {
        await Promise.all(members.map((member) => member.start()));
        const [first] = members as [StoreProcess];
        await withChannel(first, async (channel) => {
          // The rounds write as much as the disk holds, so raft's log must give its space back.
          for (let written = 0; written < 16 * MEBIBYTE;) {
            await retryUntil("a put is taken", LIMIT_MS, () =>
              putNumber(channel, 0, 100 * KIBIBYTE),
            );
            const { acknowledged } = await putUntilRefused(channel, 100 * KIBIBYTE);
            written += acknowledged * 100 * KIBIBYTE;
            // Two of every five keys stay. Their blocks are copied before the old files are
            // removed.
            for (let i = 0; i < acknowledged; i += 5) {
              const range = { key: keyOf(i + 2), rangeEnd: keyOf(i + 5) };
              await channel.unary(kv.deleteRange, DeleteRangeRequest.create(range), OPTIONS);
            }
            await compactAll(channel);
            await retryUntil("a put is taken again", LIMIT_MS, () => putNumber(channel, 0));
            await channel.unary(kv.deleteRange, DeleteRangeRequest.create(allKeys), OPTIONS);
            await compactAll(channel);
          }
          await retryUntil("the last put is taken", LIMIT_MS, () => putNumber(channel, 0));
        });
        expect(members.map(({ isRunning }) => isRunning)).not.toContain(false);
        await Promise.all(members.map((member) => member.end("SIGKILL")));
        await Promise.all(members.map((member) => member.start()));
        const keys = await retryUntil("a read is answered", LIMIT_MS, () =>
          withChannel(first, keysOf),
        );
        expect(keys).toEqual(numbers(1));
      } finally {
        await Promise.all(members.map((member) => member.end("SIGKILL")));
        spawnSync("umount", [disk]);
      }
    },
  );

  async function compactAll(channel: Channel): Promise<void> {
    const { header } = await channel.unary(
      kv.range,
      RangeRequest.create({ key: keyOf(0) }),
      OPTIONS,
    );
    const compaction = { revision: header?.revision ?? 0, physical: true };
    await channel.unary(kv.compact, CompactionRequest.create(compaction), OPTIONS);
  }
});

describe("a data directory that is removed under a running member", () => {
  it("stops the member with a clear error, so that no write is lost silently", async () => {
    const member = await startOneMember(join(root, "removed"));
    await member.start();
    removeTreeSync(member.dataDir);
    expect(await member.exited).toBe(1);
    expect(member.output).toMatch(
      /sagong store: stopped because the data directory .*m1 was removed or emptied under the running member/,
    );
  });
});

/**
 * Mounts a small disk; undefined without the permission. Throws in CI, where it must be possible.
 */
function mountSmallDisk(name = "disk", size = DISK_SIZE): string | undefined {
  const disk = join(root, name);
  mkdirSync(disk);
  const mount = spawnSync("mount", ["-t", "tmpfs", "-o", size, "tmpfs", disk]);
  if (mount.status === 0) return disk;
  if (process.env["CI"] === "true") throw new Error(`Cannot mount: ${String(mount.stderr)}`);
  console.log("skipped: needs root");
  return undefined;
}

/** Resolves when nothing is written any more. A database writes acknowledged data with a delay. */
async function waitUntilQuiet(disk: string): Promise<void> {
  const looks: number[] = [];
  await retryUntil("the disk is left alone", LIMIT_MS, async () => {
    looks.push(statfsSync(disk).bavail);
    const last = looks.slice(-QUIET_LOOKS);
    expect(last).toEqual(Array.from({ length: QUIET_LOOKS }, () => looks.at(-1)));
  });
}

function logBytesOf({ dataDir }: StoreProcess): number {
  const log = join(dataDir, "member", "log");
  return readdirSync(log).reduce((sum, name) => sum + statSync(join(log, name)).size, 0);
}

/** Uses all remaining space. */
function useRemainingSpace(path: string): void {
  for (;;) {
    try {
      appendFileSync(path, new Uint8Array(4 * KIBIBYTE));
    } catch (error) {
      if (hasCode(error, "ENOSPC")) return;
      throw error;
    }
  }
}

/** Puts values of this size until the first refusal, and returns their number. */
async function putUntilRefused(
  channel: Channel,
  sizeBytes: number,
  from = 0,
): Promise<{ readonly acknowledged: number; readonly refusal: unknown }> {
  for (let acknowledged = from; ; acknowledged++) {
    try {
      await putNumber(channel, acknowledged, sizeBytes);
    } catch (refusal) {
      return { acknowledged, refusal };
    }
  }
}
