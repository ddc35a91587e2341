import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectStore, EtcdError, type StoreClient } from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

let server: Store;
let store: StoreClient;
beforeAll(async () => {
  server = await startStore();
  store = connectStore({ endpoints: server.endpoints });
});
afterAll(async () => {
  await store.close();
  await server.stop();
});

describe("StoreClient.admin", () => {
  it("reports a member's status, and lists the members", async () => {
    const status = await store.admin.status();
    expect(status).toMatchObject({ isLeader: true, isLearner: false, errors: [] });
    const members = await store.admin.members();
    expect(members.map(({ id }) => id)).toEqual([status.id]);
    expect(await store.sync()).toEqual(server.endpoints);
    expect(await store.get("none")).toBeUndefined();
    await store.admin.defragment();
    expect(await store.admin.alarms()).toEqual([]);
    await store.admin.disarm();
  });

  it("adds and removes a member that has not started", async () => {
    const added = await store.admin.addMember(["http://127.0.0.1:1"], { learner: true });
    expect(added).toMatchObject({ isLearner: true, name: "" });
    await store.admin.moveMember(added.id, ["http://127.0.0.1:2"]);
    const names = async () => (await store.admin.members()).flatMap(({ peerUrls }) => peerUrls);
    expect(await names()).toContain("http://127.0.0.1:2");
    await store.admin.removeMember(added.id);
    expect(await names()).not.toContain("http://127.0.0.1:2");
  });

  it("snapshot() returns a database file with its checksum", async () => {
    let size = 0;
    for await (const part of store.admin.snapshot()) size += part.length;
    expect(size % 512).toBe(32);
  });

  it("users and roles grant access to keys, and clients reauthenticate automatically", async () => {
    const { users } = store.admin;
    await users.addRole("app");
    await users.grant("app", "readwrite", { prefix: "app/" });
    await users.add("ada", "secret");
    await users.assign("ada", "app");
    expect(await users.grantsOf("app")).toEqual([
      { access: "readwrite", from: "app/", to: "app0" },
    ]);
    const ada = connectStore({
      endpoints: server.endpoints,
      user: { name: "ada", password: "secret" },
    });
    await ada.put("outside", "open"); // Authentication is not enabled yet.
    const watch = await ada.watch({ prefix: "app/" });

    await users.add("root", "pass");
    await users.assign("root", "root");
    await users.enable();
    const root = connectStore({
      endpoints: server.endpoints,
      user: { name: "root", password: "pass" },
    });
    await ada.put("app/a", "1");
    const first = await watch[Symbol.asyncIterator]().next();
    expect(first.value).toMatchObject({ key: "app/a" });
    const refusal = await ada.get("outside").catch((error: unknown) => error);
    expect(refusal).toBeInstanceOf(EtcdError);
    expect(refusal).toMatchObject({ reason: "permissionDenied" });
    const closed = await ada.watch({ prefix: "outside" }, { after: 1 });
    await expect(closed[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      reason: "permissionDenied",
    });

    await root.admin.users.revoke("app", { prefix: "app/" }); // Every change of permissions makes all tokens invalid.
    await expect(ada.get("app/a")).rejects.toMatchObject({ reason: "permissionDenied" });
    expect(await root.admin.users.list()).toEqual(["ada", "root"]);
    expect(await root.admin.users.rolesOf("ada")).toEqual(["app"]);
    await root.admin.users.setPassword("ada", "other");
    await root.admin.users.disable();
    await users.unassign("ada", "app");
    await users.remove("ada");
    await users.removeRole("app");
    expect(await users.roles()).toEqual([]); // `root` always exists and is not listed.
    await Promise.all([ada.close(), root.close()]);
  });
});
