import { expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { AuthStore } from "./auth-store.ts";

it("a store survives a second restart if its users changed after the first restart", () => {
  const backend = new MemoryBackend();
  const options = { noPassword: true };
  const user = { name: "a", password: "", hashedPassword: "", options };
  const start = (): AuthStore => {
    const auth = new AuthStore(backend);
    // The pairs are Buffers, as in LevelDB's binding. Buffers are printed differently from arrays.
    auth.load([...backend.pairs()].map(([key, value]) => [Buffer.from(key), value]));
    return auth;
  };
  start().apply({ kind: "userAdd", value: user });
  const running = start();
  running.apply({ kind: "roleAdd", value: { name: "r" } });
  running.apply({ kind: "userGrantRole", value: { user: "a", role: "r" } });
  running.apply({ kind: "userDelete", value: { name: "a" } });
  expect(start().check).toBe(running.check);
});
