import { type ConfState, encodeChange } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { type MemberAttributes, MemberChange } from "../gen/store.ts";
import type { ClusterIdentity } from "./identity.ts";
import { Membership } from "./membership.ts";

const identity: ClusterIdentity = {
  clusterId: 1n,
  memberId: 2n,
  members: [
    { id: 2n, name: "a", peerUrls: ["http://h:1"] },
    { id: 3n, name: "b", peerUrls: ["http://h:2"] },
  ],
};
const attributes: MemberAttributes = {
  memberId: 2n,
  name: "a",
  clientUrls: ["http://h:3"],
  peerUrls: [],
};

describe("Membership", () => {
  it("lists members with their published attributes, even after a restart", () => {
    const backend = new MemoryBackend();
    const membership = new Membership(identity, backend);
    membership.apply(attributes);
    const expected = [
      { id: 2n, name: "a", clientUrls: ["http://h:3"] },
      { id: 3n, name: "b", clientUrls: [] },
    ];
    expect(membership.list()).toMatchObject(expected);
    const restarted = new Membership(identity, backend);
    restarted.load(backend.pairs());
    expect(restarted.list()).toMatchObject(expected);
    expect(restarted.hasAttributes(attributes)).toBe(true);
    expect(restarted.hasAttributes({ ...attributes, clientUrls: ["http://other:3"] })).toBe(false);
  });

  it("matches the Raft configuration after a restart and after another member's snapshot", () => {
    const backend = new MemoryBackend();
    const membership = new Membership(identity, backend);
    const change = (index: number, confState: ConfState, context: Partial<MemberChange>): void => {
      const bytes = MemberChange.encode(MemberChange.create(context));
      const data = encodeChange(confState, bytes);
      membership.applyChange({ index, term: 1, kind: "conf-change", data });
    };
    expect(membership.confState).toEqual({ voters: [2n, 3n] });
    change(1, { voters: [2n, 3n], learners: [1n] }, { memberId: 1n, peerUrls: ["http://h:4"] });
    change(2, { voters: [2n], learners: [1n] }, { memberId: 3n });
    membership.apply({ ...attributes, memberId: 1n, name: "c" });
    const stranger = new Membership({ ...identity, members: [] }, backend);
    for (const one of [membership, new Membership(identity, backend), stranger]) {
      if (one !== membership) one.load(backend.pairs());
      expect(one.confState).toEqual({ voters: [2n], learners: [1n] });
      const added = { id: 1n, name: "c", peerUrls: ["http://h:4"], isLearner: true };
      expect(one.list()).toMatchObject([added, { id: 2n, isLearner: false }]);
      expect([1n, 2n, 3n].map((id) => one.isRemoved(id))).toEqual([false, false, true]);
      // Member 3 may not leave yet, because the follow-up change that confirms its removal is still
      // pending.
      expect([one.leaving, one.mayLeave(3n)]).toEqual([3n, false]);
      expect(one.confStateIn(undefined).voters).toEqual(one === stranger ? [] : [2n, 3n]);
    }
    change(3, { voters: [2n], learners: [1n] }, { memberId: 2n });
    expect([membership.leaving, membership.mayLeave(3n)]).toEqual([undefined, true]);
    expect([1n, 2n].map((id) => membership.mayLeave(id))).toEqual([false, false]);
  });
});
