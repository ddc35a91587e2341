import { AlarmAction, AlarmType, LeaseGrantRequest } from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import { toDelete, toPut, toTxn } from "../history/convert-operations.ts";
import type { LoggedRequest } from "./committed-log.ts";
import { encodeEtcdWal } from "./etcd-wal.ts";

const STEP = { kind: "put", key: "k", value: "v" } as const;
const PUT: LoggedRequest = { kind: "put", value: toPut(STEP) };
const DELETE: LoggedRequest = {
  kind: "deleteRange",
  value: toDelete({ kind: "delete", key: "k" }),
};
const TXN: LoggedRequest = {
  kind: "txn",
  value: toTxn({ kind: "txn", compares: [], success: [], failure: [STEP] }),
};
const COMPACT: LoggedRequest = { kind: "compact", value: { revision: 2, physical: false } };

describe("encodeEtcdWal()", () => {
  it("writes the bytes that etcd 3.6 has read as four requests", () => {
    expect(encodeEtcdWal([PUT, DELETE, TXN, COMPACT]).toHex()).toMatchInlineSnapshot(
      `"020000000000008608050000000000001600000000000082080210dbaae2a20e1a0c1801220822060a016b1201760000130000000000008508021099d1baa7051a09180222052a030a016b00000000001a00000000000086080210c0c5ca82081a101803220c320a1a0812060a016b12017600000000000012000000000000860802109dc3bbc4051a08180422043a020802000000000000"`,
    );
  });

  it("omits puts while any member has the alarm NOSPACE", () => {
    const { ACTIVATE, DEACTIVATE } = AlarmAction;
    const full = [alarm(ACTIVATE, 1n), alarm(ACTIVATE, 2n), alarm(DEACTIVATE, 1n)];
    const log = [...full, PUT, TXN, DELETE, alarm(DEACTIVATE, 2n), PUT];
    expect(encodeEtcdWal(log)).toEqual(encodeEtcdWal([DELETE, PUT]));
  });

  it("throws for a client's request that it cannot export", () => {
    const value = LeaseGrantRequest.create();
    expect(() => encodeEtcdWal([{ kind: "leaseGrant", value }])).toThrow("a leaseGrant request");
  });
});

function alarm(action: number, memberId: bigint): LoggedRequest {
  return { kind: "alarm", value: { action, memberId, alarm: AlarmType.NOSPACE } };
}
