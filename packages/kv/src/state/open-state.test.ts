import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger, VirtualClock } from "@sagong/base";
import type { Entry } from "@sagong/raft";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { recordRefusal } from "../cluster/data-dir.ts";
import type { ClusterIdentity } from "../cluster/identity.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import { openState } from "./open-state.ts";

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "sagong-open-state-"));
});
afterEach(() => rm(root, { recursive: true, force: true }));

function identityOf(memberId: bigint): ClusterIdentity {
  const peer = { id: 0xb1n, name: "b", peerUrls: ["http://h:2"] };
  const self = { id: memberId, name: "a", peerUrls: ["http://h:1"] };
  return { clusterId: 0xc1n, memberId, members: [self, peer] };
}

async function open(memberId: bigint) {
  const disk = nodeMemberDisk(join(root, "data"));
  const state = await openState({
    disk,
    identity: identityOf(memberId),
    clock: new VirtualClock(),
    logger: silentLogger,
    onFsync: () => {},
    onStorageError: (error) => {
      throw error;
    },
  });
  return {
    disk,
    term: state.log.stored.hardState.term,
    write: (entries: readonly Entry[]) =>
      state.log.append({ hardState: { term: 3, vote: undefined, commit: 0 }, entries }),
    close: async () => {
      await state.log.close();
      await state.medium.close();
    },
  };
}

describe("openState() in the directory of a member that was refused", () => {
  const entry: Entry = { index: 1, term: 3, kind: "normal", data: new Uint8Array(1) };

  async function createRefusedMemberDir(entries: readonly Entry[]): Promise<void> {
    const first = await open(0xa1n);
    await first.write(entries);
    await recordRefusal(first.disk);
    await first.close();
  }

  it("resets the term for a replacement member", async () => {
    await createRefusedMemberDir([]);
    const next = await open(0xa2n);
    expect(next.term).toBe(0);
    await next.close();
  });

  it("keeps the term for the same member", async () => {
    await createRefusedMemberDir([]);
    const next = await open(0xa1n);
    expect(next.term).toBe(3);
    await next.close();
  });

  it("rejects a replacement member instead of dropping existing log entries", async () => {
    await createRefusedMemberDir([entry]);
    await expect(open(0xa2n)).rejects.toThrow("it belongs to member a1 (a) of this cluster");
  });
});
