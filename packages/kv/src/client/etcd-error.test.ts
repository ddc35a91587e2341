import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { asEtcdError, EtcdError } from "./etcd-error.ts";

it("asEtcdError() identifies an error by its text, regardless of its status", () => {
  for (const text of [
    "etcdserver: permission denied",
    "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
  ]) {
    const refusal = asEtcdError(new RpcError(StatusCode.unknown, text));
    expect(refusal).toBeInstanceOf(EtcdError);
    const code = StatusCode.permissionDenied;
    expect(refusal).toMatchObject({ reason: "permissionDenied", code, message: text });
  }
});

it("asEtcdError() returns an error unchanged if etcd does not define it", () => {
  const lost = new RpcError(StatusCode.unavailable, "No connection established");
  expect(asEtcdError(lost)).toBe(lost);
});
