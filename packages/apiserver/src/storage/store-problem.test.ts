import { AlarmType } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { findWriteRefusal } from "./store-problem.js";

it("findWriteRefusal() reports alarms that block writes", async () => {
  const problemWith = (...types: readonly number[]) =>
    findWriteRefusal({
      alarms: async () => ({
        header: undefined,
        alarms: types.map((alarm) => ({ memberId: 1n, alarm })),
      }),
    });
  expect(await problemWith()).toBeUndefined();
  expect(await problemWith(AlarmType.NOSPACE)).toMatch(/^alarm NOSPACE: /);
  expect(await problemWith(AlarmType.NOSPACE, AlarmType.CORRUPT)).toMatch(/^alarm CORRUPT: /);
});

it("findWriteRefusal() ignores a permission error, and rejects if the store does not respond", async () => {
  const problemForCode = (code: StatusCode) =>
    findWriteRefusal({ alarms: () => Promise.reject(new RpcError(code, "refused")) });
  expect(await problemForCode(StatusCode.permissionDenied)).toBeUndefined();
  await expect(problemForCode(StatusCode.unavailable)).rejects.toThrow("refused");
});
