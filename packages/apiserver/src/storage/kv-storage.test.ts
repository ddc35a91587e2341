import type { EtcdClient } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { KvStorage } from "./kv-storage.js";

it.each([
  ["No connection established. Last error: connect ECONNREFUSED", { retryAfterSeconds: 1 }],
  ["The connection was closed", undefined],
])(
  "a write that fails with `%s` tells clients to retry only if the store never saw it",
  async (message, details) => {
    const refuse = () => Promise.reject(new RpcError(StatusCode.unavailable, message));
    const client = { txn: refuse } as Partial<EtcdClient> as EtcdClient; // A write uses nothing else.
    const created = new KvStorage(client).create("/pods/default/a", { metadata: { name: "a" } });
    await expect(created).rejects.toMatchObject({ reason: "ServiceUnavailable", details });
  },
);
