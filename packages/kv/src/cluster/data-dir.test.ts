import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { loadStoreConfig } from "../config/load-store-config.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import { claimDataDir, hasIdentity, identityOf, recordRefusal } from "./data-dir.ts";
import { type ClusterIdentity, deriveIdentity } from "./identity.ts";

let root: string;
let disk: MemberDisk;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "sagong-data-dir-"));
  disk = nodeMemberDisk(join(root, "data"));
});
afterEach(() => rm(root, { recursive: true, force: true }));

const identity: ClusterIdentity = {
  clusterId: 0xc1n,
  memberId: 0xa1n,
  members: [
    { id: 0xa1n, name: "a", peerUrls: ["http://h:1"] },
    { id: 0xb1n, name: "b", peerUrls: ["http://h:2"] },
  ],
};

function configOf(name: string, initialCluster: string) {
  const own = initialCluster.split(",").find((row) => row.startsWith(`${name}=`));
  const peerUrl = own?.slice(name.length + 1) ?? "";
  const loaded = loadStoreConfig(
    [
      `--name=${name}`,
      `--initial-cluster=${initialCluster}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ],
    {},
  );
  if (loaded.kind !== "config") throw new Error(`no config: ${JSON.stringify(loaded)}`);
  return loaded.config;
}

describe("identityOf()", () => {
  const first = configOf("a", "a=http://h:1,b=http://h:2");

  beforeEach(async () => {
    await disk.prepare();
  });

  it("derives the identity from the flags if the directory is new", async () => {
    expect(await identityOf(first, disk)).toEqual(deriveIdentity(first));
  });

  it("keeps the IDs from the first start after the members have moved to other URLs", async () => {
    const identity = deriveIdentity(first);
    await claimDataDir(disk, { identity, isEmpty: true });
    const moved = await identityOf(configOf("a", "a=http://h:11,b=http://h:12"), disk);
    expect(moved).toMatchObject({ clusterId: identity.clusterId, memberId: identity.memberId });
    expect(new Map(moved.members.map(({ id, peerUrls }) => [id, peerUrls[0]]))).toEqual(
      new Map(
        identity.members.map(({ id, name }) => [id, `http://h:1${name === "a" ? "1" : "2"}`]),
      ),
    );
    await expect(claimDataDir(disk, { identity: moved, isEmpty: false })).resolves.toBeUndefined();
  });

  it.each(["a=http://h:1,c=http://h:3", "a=http://h:1", "a=http://h:1,b=http://h:2,c=http://h:3"])(
    "returns an identity that claimDataDir() rejects if the member list changes to %s",
    async (initialCluster) => {
      await claimDataDir(disk, { identity: deriveIdentity(first), isEmpty: true });
      const other = await identityOf(configOf("a", initialCluster), disk);
      await expect(claimDataDir(disk, { identity: other, isEmpty: false })).rejects.toThrow(
        /belongs to cluster/,
      );
    },
  );

  it("returns an identity that claimDataDir() rejects for another member's directory", async () => {
    await claimDataDir(disk, { identity: deriveIdentity(first), isEmpty: true });
    const other = await identityOf(configOf("b", "a=http://h:1,b=http://h:2"), disk);
    await expect(claimDataDir(disk, { identity: other, isEmpty: false })).rejects.toThrow(
      /belongs to member .* \(a\) of this cluster/,
    );
  });
});

describe("claimDataDir()", () => {
  it("records the identity in an empty directory, and recognizes it later", async () => {
    await disk.prepare();
    await claimDataDir(disk, { identity, isEmpty: true });
    await disk.prepare();
    await expect(claimDataDir(disk, { identity, isEmpty: false })).resolves.toBeUndefined();
  });

  it("accepts a new identity for an emptied directory after a refused start", async () => {
    await disk.prepare();
    await claimDataDir(disk, { identity, isEmpty: true });
    expect(await hasIdentity(disk)).toBe(true);
    await recordRefusal(disk);
    expect(await hasIdentity(disk)).toBe(false);
    const told = { ...identity, memberId: 0xb1n, isSettled: true };
    await expect(claimDataDir(disk, { identity: told, isEmpty: false })).rejects.toThrow("belongs");
    await claimDataDir(disk, { identity: told, isEmpty: true });
    expect(await hasIdentity(disk)).toBe(true);
  });

  it("rejects the directory of another cluster, and explains the fix", async () => {
    await disk.prepare();
    await claimDataDir(disk, { identity, isEmpty: true });
    await expect(
      claimDataDir(disk, { identity: { ...identity, clusterId: 0xc2n }, isEmpty: false }),
    ).rejects.toThrow(
      /belongs to cluster c1 \(members a=http:\/\/h:1,b=http:\/\/h:2\), expected cluster c2; use the --initial-cluster/,
    );
  });

  it("refuses the directory of another member of the cluster", async () => {
    await disk.prepare();
    await claimDataDir(disk, { identity, isEmpty: true });
    await expect(
      claimDataDir(disk, { identity: { ...identity, memberId: 0xb1n }, isEmpty: false }),
    ).rejects.toThrow(/belongs to member a1 \(a\) of this cluster, expected member b1/);
  });

  it("rejects data with a missing or damaged identity record", async () => {
    await disk.prepare();
    await expect(claimDataDir(disk, { identity, isEmpty: false })).rejects.toThrow(
      /holds data but/,
    );
    await writeFile(disk.identityFile, "{");
    await expect(claimDataDir(disk, { identity, isEmpty: true })).rejects.toThrow(/is damaged/);
  });
});
