/** Regression tests for etcd bugs in which members judged the same request differently. */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import {
  AuthService,
  Permission,
  PermissionType,
  PutRequest,
  RangeRequest,
} from "@sagong/kv/client";
import { KvService, UserAddOptions } from "@sagong/kv/testing";
import type { MethodDescriptor } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { GUEST, ROOT } from "../../src/network/client-certificate.ts";
import { Scenario } from "./scenario.ts";

const key = encodeUtf8("key");

describe("all members", () => {
  it("enforce the same permissions, even if one member was restored from a snapshot (etcd #14571)", async () => {
    const scenario = await Scenario.start(3);
    const { follower } = scenario;
    scenario.isolate(follower);
    await enableAuth(scenario);
    const written = await scenario.rejoinBySnapshot(follower);
    await scenario.expectMembersAt(written.at(-1) ?? 0);

    const guest = scenario.client(follower, GUEST);
    const { header } = await scenario.run(guest.put({ key }));
    const forbidden = { key: encodeUtf8("forbidden") };
    await expect(scenario.run(guest.put(forbidden))).rejects.toThrow("permission denied");
    await expect(scenario.run(guest.range(forbidden))).rejects.toThrow("permission denied");
    await scenario.expectMembersAt(header?.revision ?? 0);
  });

  it("reject a transaction that writes a key and reads at a compacted revision (etcd #18667)", async () => {
    const scenario = await Scenario.start(3);
    const compacted = await scenario.put("key", "old");
    const revision = await scenario.put("key", "kept");
    await scenario.compact(revision);
    const put = PutRequest.create({ key, value: encodeUtf8("refused") });
    const range = RangeRequest.create({ key, revision: compacted });
    const success = [
      { request: { kind: "requestPut", value: put } } as const,
      { request: { kind: "requestRange", value: range } } as const,
    ];
    // Only the member that serves the client needs the result of the read.
    for (const member of scenario.cluster.members) {
      const refused = scenario.run(scenario.client(member).txn({ success }));
      await expect(refused).rejects.toThrow("required revision has been compacted");
    }
    await scenario.expectMembersAt(revision);
    expect((await scenario.get(scenario.leader, "key")).value).toBe("kept");
  });
});

describe("a leader that was paused", () => {
  it("does not confirm a new read with an answer from before the pause (etcd #20418)", async () => {
    const pauseMs = 4_000;
    const scenario = await Scenario.start(3);
    const { leader, follower: late, cluster } = scenario;
    const prompt = cluster.members.find((member) => member !== leader && member !== late);
    await scenario.expectMembersAt(await scenario.put("key", "old"));

    // One follower confirms a read at once. The answer of the other arrives just after the pause.
    cluster.network.setLink(late.name, leader.name, { delayMs: [pauseMs + 10, pauseMs + 10] });
    const channel = leader.channel("reader");
    const read = () => channel.unary(KvService.methods.range, RangeRequest.create({ key }));
    await scenario.run(read());
    leader.pause(pauseMs);
    cluster.network.cut(prompt?.name ?? "", leader.name);
    await scenario.waitUntil("another member leads", () => scenario.leader !== leader);
    await scenario.put("key", "new");

    expect(leader.isPaused).toBe(true);
    const answer = read();
    scenario.world.after(pauseMs, () => cluster.network.heal());
    const { kvs } = await scenario.run(answer);
    expect(kvs.map(({ value }) => decodeUtf8(value))).toEqual(["new"]);
  });
});

/** Adds root, and a guest who may use only "key". Both are known by their certificates. */
async function enableAuth(scenario: Scenario): Promise<void> {
  const channel = scenario.leader.channel(ROOT);
  const call = <Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Partial<Request>,
  ): Promise<Response> => scenario.run(channel.unary(method, method.request.create(request)));
  const { methods } = AuthService;
  const options = UserAddOptions.create({ noPassword: true });
  for (const name of [ROOT, GUEST]) {
    await call(methods.userAdd, { name, options });
    await call(methods.roleAdd, { name });
    await call(methods.userGrantRole, { user: name, role: name });
  }
  const perm = Permission.create({ key, permType: PermissionType.READWRITE });
  await call(methods.roleGrantPermission, { name: GUEST, perm });
  await call(methods.authEnable, {});
}
