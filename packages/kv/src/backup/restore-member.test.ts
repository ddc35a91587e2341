import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { identityOf } from "../cluster/data-dir.ts";
import { Membership } from "../cluster/membership.ts";
import { loadStoreConfig } from "../config/load-store-config.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import { saveSnapshot } from "../disk/save-snapshot.ts";
import { AuthUserAddRequest } from "../gen/rpc.ts";
import { openState } from "../state/open-state.ts";
import { StepDriver } from "../state/step-driver.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { restoreMember, type RestoreResult } from "./restore-member.ts";
import { SnapshotStreams } from "./send-snapshot.ts";
import { SnapshotContents } from "./snapshot-contents.ts";
import { SnapshotFile } from "./snapshot-file.ts";
import { keysOfLease } from "../testing/keys-of-lease.ts";

let dir: string;
let path: string;
let fixture: StateFixture;
let config: StoreConfig;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "sagong-restore-"));
  path = join(dir, "backup.db");
  fixture = new StateFixture();
  const loaded = loadStoreConfig([`--data-dir=${join(dir, "data")}/`], {});
  if (loaded.kind !== "config") throw new Error("no configuration");
  ({ config } = loaded);
});
afterEach(() => rm(dir, { recursive: true, force: true }));

describe("restoreMember()", () => {
  it("creates a member with the snapshot's keys, key history, leases and users", async () => {
    fixture.grant(7n, 60);
    for (let i = 0; i < 50; i++) fixture.put(`key-${i % 20}`, "x".repeat(i));
    fixture.put("leased", "1", { lease: 7n });
    fixture.delete("key-1");
    fixture.compact(30);
    const value = AuthUserAddRequest.create({ name: "ann", hashedPassword: "hash" });
    fixture.apply({ kind: "auth", value: { request: { kind: "userAdd", value } } });
    await save();
    expect(await restore()).toEqual({ revision: 53, versions: 43 });
    const state = await open();
    expect(state.revision).toBe(53);
    expect(state.hash).toBe(fixture.hash());
    expect(state.leased).toEqual(["leased"]);
    expect(state.users).toEqual(["ann"]);
  });

  it("bumps the revision on request, beyond any revision that clients may have seen", async () => {
    fixture.put("a", "1");
    fixture.put("a", "2");
    await save();
    expect(await restore(1_000)).toEqual({ revision: 1_003, versions: 2 });
    const state = await open();
    expect([state.revision, state.compactRevision]).toEqual([1_003, 1_003]);
  });

  it("rejects a truncated file before it creates anything", async () => {
    fixture.put("a", "x".repeat(50_000));
    await save();
    const bytes = await readFile(path);
    await writeFile(path, bytes.subarray(0, 30_000));
    await expect(restore()).rejects.toThrow(/^the file is damaged at offset 30000: it ends here/);
    expect(await readdir(dir)).toEqual(["backup.db"]);
  });

  it("rejects a file in which a page lacks a key-value pair, even without a hash check", async () => {
    for (let i = 0; i < 300; i++) fixture.put(`key-${i}`, "x".repeat(100));
    await save();
    const bytes = await readFile(path);
    // Damages the second leaf of the keys, so that it claims to have one pair less.
    const leaf = bytes.indexOf(Buffer.from("key-40"));
    const count = leaf - (leaf % 4_096) + 10;
    bytes.writeUInt16LE(bytes.readUInt16LE(count) - 1, count);
    await writeFile(path, bytes);
    await expect(restore()).rejects.toThrow(/revision \d+ comes, expected \d+$/);
    expect(existsSync(config.dataDir)).toBe(false);
  });
});

it("SnapshotFile.checkHash() detects a flipped bit, and reports where the hash is", async () => {
  fixture.put("a", "x".repeat(5_000));
  await save();
  const bytes = await readFile(path);
  const at = bytes.indexOf(Buffer.from("xxx")) + 100;
  bytes.writeUInt8(0x79, at);
  await writeFile(path, bytes);
  const file = await SnapshotFile.open(path);
  const why = `the file is damaged at offset ${bytes.length - 32}: the hash there is not that`;
  await expect(file.checkHash()).rejects.toThrow(why);
  await file.close();
});

async function save(): Promise<void> {
  const members = [{ id: 7n, name: "a", peerUrls: ["http://a:2380"] }];
  const identity = { clusterId: 1n, memberId: 7n, members };
  const streams = new SnapshotStreams({
    store: fixture.store,
    lessor: fixture.lessor,
    auth: fixture.auth,
    membership: new Membership(identity, fixture.backend),
    machine: { appliedIndex: 9, appliedTerm: 2 },
    driver: new StepDriver({
      store: fixture.store,
      clock: new VirtualClock(),
      defer: setImmediate,
    }),
    clock: new VirtualClock(),
    header: (revision) => ({ clusterId: 1n, memberId: 7n, revision, raftTerm: 2 }),
  });
  await saveSnapshot(streams.stream(), path);
}

async function restore(bumpRevision = 0): Promise<RestoreResult> {
  const file = await SnapshotFile.open(path);
  try {
    return await restoreMember(new SnapshotContents(file.database), {
      config,
      clock: realClock(),
      bumpRevision,
    });
  } finally {
    await file.close();
  }
}

/** Opens the restored state the way a member does at startup. */
async function open() {
  const disk = nodeMemberDisk(config.dataDir);
  const { store, lessor, auth, log, medium } = await openState({
    disk,
    identity: await identityOf(config, disk),
    clock: realClock(),
    logger: silentLogger,
    onStorageError: () => {},
    onFsync: () => {},
  });
  const steps = store.hash(0);
  let step = steps.next();
  while (!step.done) step = steps.next();
  const leased = lessor.get(7n) && keysOfLease(store, 7n);
  await log.close();
  await medium.close();
  return {
    ...step.value,
    leased,
    users: auth.userNames(),
  };
}
