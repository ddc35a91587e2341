/** The store starts on the data directories of a real etcd: the one on the PATH. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { watch } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { crc32c } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findRelease, findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { WriteLoad } from "./support/write-load.ts";

const etcd = findTool("etcd") ?? "";
const etcdctl = findTool("etcdctl") ?? "";
const unfenced = findRelease("63f924d5c");
const POLL_MS = 200;
const LIMIT_MS = 200_000;
/** The leader compares the members' data often. */
const CHECKED = ["--corrupt-check-time=500ms"];
/** A low count gives etcd snapshots, from which the takeover reads the members. */
const FLAGS = { "snapshot-count": 20 };

let dir: string;
let members: readonly StoreProcess[] = [];
const running = new Map<StoreProcess, ChildProcess>();

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-takeover-"));
});
afterEach(async () => {
  await Promise.all(
    members.flatMap((member) => [stopEtcd(member, "SIGKILL"), member.end("SIGKILL")]),
  );
  rmSync(dir, { recursive: true, force: true });
});

describe.skipIf(!etcd || !etcdctl)("a takeover", () => {
  it("keeps all writes, leases, users and ids when members are killed and replaced one by one", async () => {
    members = await storeCluster(dir, { count: 3, flags: FLAGS });
    await startEtcd(members);
    const [lease = ""] = /[0-9a-f]{16}/.exec(await ask(members, "lease grant 900")) ?? [];
    await ask(members, `put leased 1 --lease=${lease}`);
    await ask(members, "user add root:secret");
    await ask(members, "user grant-role root root");
    await ask(members, "put old 1");
    await ask(members, "compact 2");
    await ask(members, "del old");
    const listed = await ask(members, "member list");
    const load = new WriteLoad(members.map(({ endpoint }) => endpoint));
    const sums = [];
    for (const member of members) {
      await waitForWrites(members.filter((other) => other !== member));
      // The last etcd has no majority, so it writes no more snapshots.
      if (member !== members.at(-1)) await waitForSnapshotFile(member);
      await stopEtcd(member, "SIGKILL");
      sums.push(sumEtcdFiles(member));
      await member.start(CHECKED);
    }
    const { acknowledged } = await load.stop();
    // etcd 3.4 has another hash of the password on each member, which must not count as damage.
    await retryUntil("all three members are compared", LIMIT_MS, async () => {
      const output = members.map((member) => member.output).join();
      expect(output).toMatch(/data compared .*members=3 .*keys, leases and users/);
    });
    for (const member of members) {
      const keys = new Set((await ask([member], "get --prefix w/ --keys-only")).split("\n"));
      expect(acknowledged.filter((key) => !keys.has(key))).toEqual([]);
      expect(member.output).not.toContain("data differ");
    }
    expect(acknowledged.length).toBeGreaterThan(0);
    expect(await ask(members, "member list")).toBe(listed);
    expect(await ask(members, "get old --rev=3")).toBe("old\n1\n");
    expect(await ask(members, `lease timetolive --keys ${lease}`)).toMatch(/TTL\(900s\).*leased/);
    await ask(members, "auth enable");
    expect(await ask(members, "get leased --user=root:secret")).toBe("leased\n1\n");
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    for (const member of members) await expectEtcdToRefuse(member);
    expect(members.map(sumEtcdFiles)).toEqual(sums);
  });

  it("keeps apart two takeovers of one etcd, until the old member is filled again", async () => {
    members = await storeCluster(dir, { count: 3 });
    const [first, second, old] = members;
    if (!first || !second || !old) throw new Error("no member");
    const both = [first, second];
    await startEtcd(members);
    await ask(members, "put common 1");
    await Promise.all(members.map((member) => stopEtcd(member, "SIGTERM")));
    // Alone, a member gets no write, so etcd may come back.
    await first.start();
    await first.end("SIGKILL");
    expect(readdirSync(first.dataDir)).toEqual(["member"]);
    await Promise.all(members.map((member) => member.start()));
    await ask([old], "put first-takeover 1");
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    for (const member of both) giveBack(member);
    await startEtcd(both);
    await ask(both, "put etcd-again 1");
    await Promise.all(both.map((member) => stopEtcd(member, "SIGTERM")));
    for (const { dataDir } of both) rmSync(join(dataDir, "member/sagong"), { recursive: true });
    await Promise.all([first.start(), old.start()]);
    await Promise.all([first, old].map(waitForRefusal));
    await second.start();
    await ask(both, "put second-takeover 1");
    const keys = "common\n\netcd-again\n\nsecond-takeover\n\n";
    expect(await ask(both, "get --from-key a --keys-only")).toBe(keys);
    expect(old.output).not.toContain("stream to a peer is up");
    await old.end("SIGKILL");
    rmSync(old.dataDir, { recursive: true });
    await old.start(["--initial-cluster-state=existing"]);
    expect(await ask([old], "get --from-key a --keys-only")).toBe(keys);
    await old.end("SIGKILL");
    await expectEtcdToRefuse(old);
  });

  it.skipIf(!unfenced)("protects the directories of 0.3.0 after a rolling upgrade", async () => {
    members = await storeCluster(dir, { count: 3 });
    await startEtcd(members);
    await Promise.all(members.map((member) => stopEtcd(member, "SIGTERM")));
    for (const member of members) member.program = unfenced ?? "";
    await Promise.all(members.map((member) => member.start()));
    for (const member of members) {
      await member.end("SIGTERM");
      // 0.3.0's guide allowed this.
      if (member === members[0]) {
        for (const name of ["snap", "wal"])
          rmSync(join(member.dataDir, "member", name), { recursive: true });
      }
      member.program = SAGONG;
      await member.start();
      await ask([member], `put ${member.name} 1`);
    }
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    for (const member of members) await expectEtcdToRefuse(member);
  });

  it("keeps etcd off a new directory of the program that is called etcd", async () => {
    members = await storeCluster(dir, { count: 1 });
    const [member] = members;
    if (!member) throw new Error("no member");
    symlinkSync(SAGONG, join(dir, "etcd"));
    running.set(member, spawnDaemon(join(dir, "etcd"), flagsOf(member)));
    await ask(members, "put a 1");
    await stopEtcd(member, "SIGKILL");
    await expectEtcdToRefuse(member);
  });

  it("takes over a killed etcd whose database lacks the lock of a user", async () => {
    // etcd writes its database only after this time, or after 10,000 changes.
    const flags = { "backend-batch-interval": "1h", "bcrypt-cost": 4 };
    members = await storeCluster(dir, { count: 1, flags });
    const [member] = members;
    if (!member) throw new Error("no member");
    await startEtcd(members);
    for (const name of ["root", "ann"]) {
      await ask(members, `user add ${name}:secret`);
      await ask(members, `role add ${name}`);
      await ask(members, `user grant-role ${name} ${name}`);
    }
    await ask(members, "role grant-permission ann --prefix readwrite job/");
    await ask(members, "auth enable");
    // These two bring the database up to date.
    await ask(members, "put --user=root:secret a 1");
    await ask(members, "defrag --user=root:secret");
    await ask(members, "lock --user=ann:secret job true");
    const holder = spawnDaemon(etcdctl, [
      `--endpoints=${member.endpoint}`,
      "--user=ann:secret",
      "lock",
      "job",
    ]);
    const readLock = (): Promise<string> => ask(members, "get --user=ann:secret --prefix job/");
    try {
      await retryUntil("the lock is held", LIMIT_MS, async () =>
        expect(await readLock()).not.toBe(""),
      );
      const lock = await readLock();
      holder.kill("SIGKILL");
      await stopEtcd(member, "SIGKILL");
      await member.start();
      expect(member.output).toMatch(/took over .* logEntries=[1-9]/);
      expect(await readLock()).toBe(lock);
    } finally {
      holder.kill("SIGKILL");
    }
  });

  it("takes over a full etcd", async () => {
    members = await storeCluster(dir, { count: 1, flags: { "quota-backend-bytes": 100_000 } });
    const [member] = members;
    if (!member) throw new Error("no member");
    await startEtcd(members);
    const tryPut = (key: string): Promise<Outcome> =>
      run(etcdctl, [`--endpoints=${member.endpoint}`, "put", key, "x".repeat(30_000)]);
    await retryUntil("etcd is full", LIMIT_MS, async () => {
      expect((await tryPut("filler")).stderr).toContain("database space exceeded");
    });
    await tryPut("refused");
    const before = await ask(members, "get --from-key a");
    await stopEtcd(member, "SIGTERM");
    await member.start();
    expect(await ask(members, "get --from-key a")).toBe(before);
  });

  it("refuses while etcd runs, takes a restored directory, and refuses after etcd ran again", async () => {
    const [original, restored] = await Promise.all(
      ["original", "restored"].map(
        async (name) => (await storeCluster(join(dir, name), { count: 1 }))[0],
      ),
    );
    if (!original || !restored) throw new Error("no member");
    members = [original, restored];
    await startEtcd([original]);
    await ask([original], "put a 1");
    await expect(original.start()).rejects.toThrow(/another process has locked .*Stop etcd first/);
    await ask([original], `snapshot save ${dir}/backup.db`);
    const names = ["name", "data-dir", "initial-cluster", "initial-advertise-peer-urls"];
    const flags = names.map((name) => `--${name}=${restored.flags[name]}`);
    // From etcd 3.5 on, another program restores.
    const tool = readdirSync(dirname(etcdctl)).includes("etcdutl")
      ? join(dirname(etcdctl), "etcdutl")
      : etcdctl;
    expect(await run(tool, ["snapshot", "restore", `${dir}/backup.db`, ...flags])).toMatchObject({
      code: 0,
    });
    await restored.start();
    expect(await ask([restored], "get a")).toBe("a\n1\n");
    expect(await ask([restored], "member list")).toMatch(/^[^\n]+\n$/);
    await restored.end("SIGTERM");
    await expectEtcdToRefuse(restored);
    giveBack(restored);
    await startEtcd([restored]);
    expect(await ask([restored], "get a")).toBe("a\n1\n");
    await stopEtcd(restored, "SIGTERM");
    await expect(restored.start()).rejects.toThrow("etcd has run on it after the takeover");
  });
});

async function startEtcd(some: readonly StoreProcess[]): Promise<void> {
  for (const member of some) running.set(member, spawnDaemon(etcd, flagsOf(member)));
  await ask(some, "endpoint health");
}

function flagsOf({ flags }: StoreProcess): string[] {
  return Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
}

async function expectEtcdToRefuse(member: StoreProcess): Promise<void> {
  const { code, stderr } = await run(etcd, flagsOf(member));
  // This error comes from etcd's server, which embedding programs also run, and not from its `main`.
  expect(stderr).toMatch(/cannot access data directory: open \S+\/\.touch: is a directory/);
  expect(code).toBe(1);
}

function giveBack({ dataDir }: StoreProcess): void {
  rmSync(join(dataDir, ".touch"), { recursive: true });
}

function waitForRefusal(member: StoreProcess): Promise<void> {
  return retryUntil(`${member.name} refuses a peer`, LIMIT_MS, async () => {
    expect(member.output).toContain("the members have different histories");
  });
}

async function stopEtcd(member: StoreProcess, signal: NodeJS.Signals): Promise<void> {
  const child = running.get(member);
  running.delete(member);
  if (child?.kill(signal)) await once(child, "exit");
}

/** Returns the output of etcdctl, once the members have a leader. */
function ask(some: readonly StoreProcess[], command: string): Promise<string> {
  const endpoints = `--endpoints=${some.map(({ endpoint }) => endpoint).join()}`;
  return retryUntil(`etcdctl ${command}`, LIMIT_MS, async () => {
    const { code, stdout, stderr } = await run(etcdctl, [endpoints, ...command.split(" ")]);
    if (code !== 0) throw new Error(stderr);
    return stdout;
  });
}

/** Waits until one of the members has applied more writes than a snapshot of etcd needs. */
async function waitForWrites(some: readonly StoreProcess[]): Promise<void> {
  const readRevision = async (): Promise<number> => {
    const revisions = some.map(async ({ endpoint }) => {
      const body = JSON.stringify({ key: "AA==", serializable: true });
      const answer = await fetch(`http://${endpoint}/v3/kv/range`, {
        method: "POST",
        body,
        signal: AbortSignal.timeout(1_000),
      });
      return Number(/"revision":"(\d+)"/.exec(await answer.text())?.[1] ?? 0);
    });
    const settled = await Promise.allSettled(revisions);
    return Math.max(...settled.map((one) => (one.status === "fulfilled" ? one.value : 0)));
  };
  const before = await readRevision();
  await retryUntil(
    "writes are applied",
    LIMIT_MS,
    async () => {
      expect(await readRevision()).toBeGreaterThan(before + FLAGS["snapshot-count"]);
    },
    POLL_MS,
  );
}

/** Resolves when etcd begins a snapshot, so that a kill often leaves the snapshot unfinished. */
async function waitForSnapshotFile({ dataDir }: StoreProcess): Promise<void> {
  const signal = AbortSignal.timeout(LIMIT_MS);
  for await (const { filename } of watch(join(dataDir, "member/snap"), { signal })) {
    if (filename?.endsWith(".snap")) return;
  }
}

function sumEtcdFiles({ dataDir }: StoreProcess): readonly string[] {
  return ["member/snap", "member/wal"].flatMap((folder) =>
    readdirSync(join(dataDir, folder)).map(
      (name) => `${name} ${crc32c(readFileSync(join(dataDir, folder, name)))}`,
    ),
  );
}
