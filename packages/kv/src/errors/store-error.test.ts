import { expect, it } from "vitest";
import { ETCD_ERRORS, type EtcdErrorCode } from "./etcd-errors.ts";
import { StoreError } from "./store-error.ts";

it("StoreError uses etcd's messages, and each message is unique", () => {
  const codes = Object.keys(ETCD_ERRORS) as EtcdErrorCode[]; // Its keys are this union.
  const texts = codes.map((code) => new StoreError(code).message);

  expect(new Set(texts).size).toBe(codes.length);
  expect(texts).toContain("etcdserver: mvcc: required revision has been compacted");
  expect(new StoreError("compacted").status).toBe("outOfRange");
});
