import type { Member, StatusResponse } from "@sagong/kv/client";
import { expect, it } from "vitest";
import { describeMembers } from "./read-members.ts";

const member = (id: bigint, more: Partial<Member> = {}): Member => ({
  id,
  name: `store-${id}`,
  peerUrls: [],
  clientUrls: [],
  isLearner: false,
  ...more,
});
const status = (memberId: bigint, raftIndex: number, more: Partial<StatusResponse> = {}) =>
  ({
    header: { clusterId: 1n, memberId, revision: 1, raftTerm: 3 },
    version: "3.6.0",
    leader: 1n,
    raftTerm: 3,
    raftIndex,
    dbSize: 10,
    dbSizeInUse: 5,
    errors: [],
    ...more,
  }) as unknown as StatusResponse; // The parts that are shown.

it("describeMembers() reports the leader, lag, alarms and unreachable members", () => {
  const errors = ["memberID:2 alarm:NOSPACE "];
  const told = describeMembers([
    [member(1n), status(1n, 100, { errors })],
    [
      member(2n),
      status(2n, 40, { errors: [...errors, "etcdserver: no leader"], leader: 3n, raftTerm: 2 }),
    ],
    [member(4n, { isLearner: true }), new Error("does not answer")],
  ]);
  expect(told.map(({ role }) => role)).toEqual(["leader", "follower", "learner"]);
  expect(told.map((one) => one.status?.lag)).toEqual([0, 60, undefined]);
  expect(told.map(({ problems }) => problems)).toEqual([
    [],
    [expect.stringContaining("alarm NOSPACE: its disk is full"), "etcdserver: no leader"],
    ["does not answer"],
  ]);
});

it("describeMembers() distinguishes an exceeded quota from a full disk", () => {
  const full = { errors: ["memberID:1 alarm:NOSPACE "], dbSize: 99, dbSizeQuota: 100 };
  const [only] = describeMembers([[member(1n), status(1n, 100, full)]]);
  expect(only?.problems).toEqual([expect.stringContaining("have reached the quota")]);
});

it("describeMembers() reports no lag if no member knows a leader", () => {
  const [only] = describeMembers([[member(1n), status(1n, 100, { leader: 0n })]]);
  expect(only).toMatchObject({ role: "follower", status: { term: 3, lag: undefined } });
});
