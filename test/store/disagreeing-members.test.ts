/**
 * The release ade8ad53 loads a key wrongly if one transaction has changed it twice. These tests let
 * that release write such data folders, and check how this version handles them.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findRelease, findTool, run } from "../support/tools.ts";

const RELEASE = findRelease("ade8ad53") ?? "";
const ETCDCTL = findTool("etcdctl") ?? "";
const PATIENTLY = { timeout: 60_000, interval: 200 };

let root = "";
let members: readonly StoreProcess[] = [];
let current = "";

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sagong-disagreeing-"));
});
afterEach(async () => {
  await Promise.all(members.map((member) => member.end("SIGKILL")));
  rmSync(root, { recursive: true, force: true });
});

async function etcdctl({ endpoint }: StoreProcess, args: string[], input = ""): Promise<string> {
  const words = [`--endpoints=${endpoint}`, "--command-timeout=30s", ...args];
  const { code, stdout, stderr } = await run(ETCDCTL, words, { input });
  if (code !== 0) throw new Error(stderr);
  return stdout.trim().replaceAll("\n", " ");
}

const keysOf = (member: StoreProcess) => etcdctl(member, ["get", "", "--prefix"]);

async function restart(member: StoreProcess, program: string): Promise<void> {
  await member.end("SIGTERM");
  member.program = program;
  await member.start();
  await expect.poll(() => etcdctl(member, ["get", "a"]), PATIENTLY).toBe("");
}

async function upgradeAll(): Promise<void> {
  await Promise.all(members.map((member) => member.end("SIGTERM")));
  await Promise.all(members.map((member) => restart(member, current)));
}

/** Starts members of the release. One transaction deletes and puts `b`, and puts and deletes `c`. */
async function startAndChangeKeysTwice(count: number): Promise<StoreProcess> {
  members = await storeCluster(root, { count });
  const [first] = members;
  if (!first) throw new Error("no members");
  current = first.program;
  for (const member of members) member.program = RELEASE;
  await Promise.all(members.map((member) => member.start()));
  await expect.poll(() => etcdctl(first, ["put", "b", "old"]), PATIENTLY).toBe("OK");
  await etcdctl(first, ["txn"], "\nput c deleted\ndel a --from-key\nput b new\n\n\n");
  expect(await keysOf(first)).toBe("b new");
  return first;
}

/** Restores a snapshot as a store of its own. */
async function keysIn(snapshot: string): Promise<string> {
  const [member] = await storeCluster(join(root, "restored"), { count: 1 });
  if (!member) throw new Error("no member");
  members = [...members, member];
  const flags = ["name", "data-dir", "initial-cluster", "initial-advertise-peer-urls"].map(
    (flag) => `--${flag}=${member.flags[flag]}`,
  );
  const words = [current, "kv", "snapshot", "restore", snapshot, ...flags];
  expect(await run(process.execPath, words)).toMatchObject({ code: 0 });
  await restart(member, current);
  return await keysOf(member);
}

describe.skipIf(RELEASE === "" || ETCDCTL === "")("keys that ade8ad53 loaded incorrectly", () => {
  it("are correct after the upgrade, even when loaded from a snapshot of the old release", async () => {
    const member = await startAndChangeKeysTwice(1);
    await restart(member, RELEASE);
    expect(await keysOf(member)).toBe("c deleted");
    const snapshot = join(root, "snapshot.db");
    await etcdctl(member, ["snapshot", "save", snapshot]);

    await restart(member, current);
    expect(await keysOf(member)).toBe("b new");

    expect(await keysIn(snapshot)).toBe("b new");
  });

  it("are detected and repaired by default if one member has written to them since", async () => {
    const wrong = await startAndChangeKeysTwice(3);
    await restart(wrong, RELEASE);
    // Only the restarted member has a key to delete, so only that member gets a new revision.
    await etcdctl(wrong, ["del", "c"]);
    await etcdctl(wrong, ["put", "b", "newer"]);
    const versions = async () => {
      const all = members.map((member) => etcdctl(member, ["get", "b", "-w", "fields"]));
      return (await Promise.all(all)).map((text) => /"Version" : (\d+)/.exec(text)?.[1]);
    };
    expect(await versions()).toEqual(["1", "2", "2"]);

    await upgradeAll();

    await expect.poll(versions, PATIENTLY).toEqual(["2", "2", "2"]);
    expect(await Promise.all(members.map(keysOf))).toEqual(["b newer", "b newer", "b newer"]);
  });

  it("are backed up in a snapshot before an incorrect majority overwrites the correct member", async () => {
    const right = await startAndChangeKeysTwice(3);
    for (const member of members.slice(1)) await restart(member, RELEASE);
    await etcdctl(right, ["put", "d", "later"]);
    await etcdctl(right, ["put", "d", "later"]);
    // Only the member that receives the request waits for its clean-up. The clean-up removes the
    // correct version of `b`.
    for (const [i, member] of members.slice(1).entries()) {
      await etcdctl(member, ["compact", String(4 + i), "--physical"]);
    }

    await upgradeAll();

    await expect.poll(() => keysOf(right), PATIENTLY).toBe("c deleted d later");
    const folder = join(right.dataDir, "member");
    const [kept = ""] = readdirSync(folder).filter((name) => name.startsWith("replaced-"));
    expect(await keysIn(join(folder, kept))).toBe("b new d later");
  });
});
