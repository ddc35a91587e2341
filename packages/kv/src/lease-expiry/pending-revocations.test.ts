import { type Entry, encodeProposals, type RaftStatus, type RaftView } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { RequestBatch } from "../gen/store.ts";
import { PendingRevocations } from "./pending-revocations.ts";

/** The log has one revocation in each entry. */
function setup(leases: bigint[]) {
  const status = { term: 1, appliedIndex: 0, commitIndex: 0 };
  const earlyCommits = { announced: 0 };
  const entryAt = (index: number): Entry => {
    const request = { kind: "leaseRevoke", value: { id: leases[index - 1], checkpoints: [] } };
    const batch = RequestBatch.encode(RequestBatch.create({ requests: [{ request }] } as never));
    return { index, term: status.term, kind: "normal", data: encodeProposals([batch]) };
  };
  const revocations = new PendingRevocations({
    status: () => status as RaftStatus,
    inspect: () => ({ earlyCommits, log: { entryAt } }) as RaftView,
  });
  return { status, earlyCommits, pending: () => [7n, 8n, 9n].filter((id) => revocations.has(id)) };
}

describe("PendingRevocations", () => {
  it("finds committed and announced revocations until they are applied", () => {
    const { status, earlyCommits, pending } = setup([7n, 8n, 9n]);
    status.commitIndex = 1;
    expect(pending()).toEqual([7n]);
    earlyCommits.announced = 2;
    expect(pending()).toEqual([7n, 8n]);
    status.appliedIndex = 1;
    expect(pending()).toEqual([8n]);
  });

  it("reads an announced entry again in a later term", () => {
    const leases = [7n];
    const { status, earlyCommits, pending } = setup(leases);
    earlyCommits.announced = 1;
    expect(pending()).toEqual([7n]);
    leases[0] = 8n;
    status.term = 3;
    expect(pending()).toEqual([8n]);
  });
});
