import { AlarmType, type EtcdClient } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { findSilentMembers, findWriteRefusal } from "./store-problem.ts";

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

it.each([
  ["up up up", undefined],
  [
    "up up silent",
    "member m2 does not answer: 2 of 3 members work, and the store stops after 1 more failure",
  ],
  [
    "up cut up up up",
    "member m1 has no leader: 4 of 5 members work, and the store stops after 2 more failures",
  ],
  ["up up learner", undefined],
  ["silent silent silent", undefined],
])("findSilentMembers() with members that are %s reports %s", async (words, expected) => {
  const members = words.split(" ").map((state, at) => ({
    name: `m${at}`,
    clientUrls: [state],
    isLearner: state === "learner",
  }));
  const store = { memberList: async () => ({ members }) } as unknown as EtcdClient;
  const connect = ([state]: readonly string[]) =>
    ({
      close: async () => {},
      status: async () => {
        if (state === "up" || state === "cut") return { leader: state === "up" ? 1n : 0n };
        throw new RpcError(StatusCode.deadlineExceeded, "late");
      },
    }) as unknown as EtcdClient;
  expect(await findSilentMembers(store, connect)).toBe(expected);
});
