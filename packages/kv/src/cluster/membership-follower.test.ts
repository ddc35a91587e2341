import { VirtualClock } from "@sagong/base";
import { type ConfState, encodeChange, type PeerAddress } from "@sagong/raft";
import { expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { MemberChange } from "../gen/store.ts";
import { MembershipFollower, type MembershipFollowerOptions } from "./membership-follower.ts";
import { Membership } from "./membership.ts";

const at = (id: bigint): string => `http://h:${id}`;

it("does not contact former members while it replays the log from the start", async () => {
  // All original members were replaced. The data folder lists the current ones.
  const members = [8n, 9n].map((id) => ({ id, name: `m${id}`, peerUrls: [at(id)] }));
  const identity = { clusterId: 1n, memberId: 9n, members };
  const membership = new Membership(identity, new MemoryBackend());
  const peers: (readonly PeerAddress[])[] = [];
  const failures: unknown[] = [];
  const unused = {
    raft: { status: () => ({ role: "follower" }) },
    transport: { setPeers: (now: readonly PeerAddress[]) => peers.push(now) },
    disk: {},
    clock: new VirtualClock(),
    onRemoved: () => failures.push("removed"),
    onFatal: () => {},
  } as unknown as MembershipFollowerOptions; // The test needs no other options.
  const follower = new MembershipFollower({ ...unused, identity, membership });
  const apply = (confState: ConfState, change: Partial<MemberChange>): void => {
    const data = encodeChange(confState, MemberChange.encode(MemberChange.create(change)));
    membership.applyChange({ index: 1, term: 1, kind: "conf-change", data });
    follower.membersChanged();
  };
  apply({ voters: [1n, 8n], learners: [9n] }, { memberId: 9n, peerUrls: [at(9n)] });
  expect(peers).toEqual([]);
  apply({ voters: [8n, 9n] }, { memberId: 1n });
  expect(peers).toEqual([[{ nodeId: 8n, url: at(8n) }]]);
  expect(failures).toEqual([]);
  await follower.close();
});
