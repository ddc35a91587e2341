import { encodeUtf8 } from "@sagong/base";
import {
  DeleteRangeRequest,
  KvService,
  LeaseService,
  PutRequest,
  TxnRequest,
} from "@sagong/kv/testing";
import { expect, it } from "vitest";
import { startElectedCluster } from "./support/elected-cluster.ts";

const { deleteRange, txn } = KvService.methods;
const { leaseGrant, leaseKeepAlive, leaseRevoke } = LeaseService.methods;

it("a leader renews leases during a long deletion, but not a lease whose revocation waits behind it", async () => {
  const { world, leader, done } = await startElectedCluster();
  const channel = leader.channel("client");
  for (let i = 0; i < 10; i++) {
    const success = Array.from({ length: 100 }, (_, j) => {
      const value = PutRequest.create({ key: encodeUtf8(`k${i}/${j}`) });
      return { request: { kind: "requestPut", value } } as const;
    });
    await done(channel.unary(txn, TxnRequest.create({ success })));
  }
  for (const id of [1n, 2n]) await done(channel.unary(leaseGrant, { id, ttl: 60 }));
  const renew = async (id: bigint) => {
    const call = channel.duplex(leaseKeepAlive);
    await call.send({ id });
    for await (const { ttl } of call.responses) return ttl;
    return undefined;
  };
  const { appliedIndex = 0, term } = leader.raftStatus() ?? {};
  const waitForCommit = (entries: number) =>
    world.runUntilTrue(
      () => leader.raftStatus()?.commitIndex === appliedIndex + entries,
      world.nowMs + 1_000,
    );

  const all = DeleteRangeRequest.create({ key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") });
  const deletion = channel.unary(deleteRange, all);
  await waitForCommit(1);
  const revocation = channel.unary(leaseRevoke, { id: 2n });
  await waitForCommit(2);
  expect(await done(renew(1n))).toBe(60);
  expect(leader.raftStatus()?.appliedIndex).toBe(appliedIndex);
  expect(await done(renew(2n))).toBe(0);
  expect(await done(deletion)).toMatchObject({ deleted: 1_000 });
  await done(revocation);
  expect(leader.raftStatus()).toMatchObject({ role: "leader", term });
});
