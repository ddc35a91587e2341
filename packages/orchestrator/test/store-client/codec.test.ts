import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { bytes, json, key, type StoreClient } from "../../src/client/index.ts";
import { startStore, type Store } from "../../src/store.ts";

interface User {
  readonly name: string;
  readonly tags?: readonly string[];
}

let server: Store;
let store: StoreClient;
beforeAll(async () => {
  server = await startStore();
  store = server.client();
});
afterAll(() => server.stop());
beforeEach(() => store.delete({ prefix: "" }));

describe("StoreClient.as()", () => {
  it("json() reads and writes objects, in transactions and watches too", async () => {
    const users = store.as(json<User>());
    const watch = await users.watch({ prefix: "" }, { previous: true });
    await users.put("ada", { name: "Ada", tags: ["first"] });
    const { results } = await users.txn({
      if: [key("ada").is<User>({ name: "Ada", tags: ["first"] })],
      do: [{ get: "ada" }, { put: "ada", value: { name: "Ada L." } }],
    });
    expect(results[0]?.value.tags).toEqual(["first"]);
    await users.delete("ada");
    const seen: unknown[] = [];
    for await (const { type, value, previous } of watch) {
      seen.push([type, value?.name, previous?.value.name]);
      if (type === "delete") break;
    }
    expect(seen).toEqual([
      ["put", "Ada", undefined],
      ["put", "Ada L.", "Ada"],
      ["delete", undefined, "Ada L."],
    ]);
  });

  it("json() reports invalid JSON", async () => {
    await store.put("text", "{");
    const users = store.as(json<User>());
    await expect(users.get("text")).rejects.toThrow("Cannot read a value as JSON");
    await expect(users.put("none", undefined as never)).rejects.toThrow(
      "Cannot write undefined as JSON",
    );
  });

  it("bytes returns the stored bytes", async () => {
    await store.as(bytes).put("b", Uint8Array.of(0, 255));
    expect([...((await store.as(bytes).get("b")) ?? [])]).toEqual([0, 255]);
  });
});
