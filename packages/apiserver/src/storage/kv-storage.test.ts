import { VirtualClock } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { KvStorage } from "./kv-storage.ts";
import { WriteBatcher } from "./write-batcher.ts";

it.each([
  ["No connection established. Last error: connect ECONNREFUSED", 1],
  ["The connection was closed", undefined],
])(
  "a write that fails with `%s` tells clients to retry only if the store never saw it",
  async (message, retryAfterSeconds) => {
    const refuse = () => Promise.reject(new RpcError(StatusCode.unavailable, message));
    const client = { txn: refuse } as Partial<EtcdClient> as EtcdClient; // A write uses nothing else.
    const created = new KvStorage(client).create("/pods/default/a", { metadata: { name: "a" } });
    const details = { causes: [{ reason: "StoreUnavailable", message }], retryAfterSeconds };
    await expect(created).rejects.toEqual(
      expect.objectContaining({ reason: "ServiceUnavailable", details }),
    );
  },
);

it("only the renewal of a leader's lease waits for others, and not its release", async () => {
  const clock = new VirtualClock();
  const txn = () => Promise.resolve({ succeeded: true, header: { revision: 2 }, responses: [] });
  const client = { txn } as unknown as EtcdClient; // A write uses nothing else.
  const storage = new KvStorage(client, { batcher: new WriteBatcher(clock) });
  const written: string[] = [];
  const write = async (name: string, holderIdentity: string) => {
    const lease = { metadata: { name }, spec: { holderIdentity } };
    await storage.update(`/leases/kube-system/${name}`, lease, 1);
    written.push(name);
  };
  const renewed = write("renewed", "a");
  await write("released", "");
  expect(written).toEqual(["released"]);
  clock.advance(15);
  await renewed;
  expect(written).toEqual(["released", "renewed"]);
});
