import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogRecord } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { connectStore } from "./client/index.ts";
import { startStore } from "./store.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sagong-embedded-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("startStore()", () => {
  it("keeps the data in its folder, and accepts other clients", async () => {
    const dataDir = join(folder, "store");
    const first = await startStore({ dataDir });
    const client = connectStore({ endpoints: first.endpoints });
    await client.put("a", "b");
    await client.close();
    await first.stop();
    const second = await startStore({ dataDir });
    expect(await second.client().get("a")).toBe("b");
    await second.stop();
    expect(existsSync(dataDir)).toBe(true);
  });

  it("accepts every flag of `sagong store` as a setting, and reports an invalid one", async () => {
    const records: LogRecord[] = [];
    const flags = { "max-txn-ops": 1 };
    const store = await startStore({ flags, onLog: (record) => records.push(record) });
    const two = { do: [{ get: "a" }, { get: "b" }] };
    await expect(store.client().txn(two)).rejects.toThrow("too many operations in txn request");
    await store.stop();
    expect(records.map(({ message }) => message)).toContain("serving client traffic");
    await expect(startStore({ flags: { "max-txn-ops": 0 } })).rejects.toThrow(
      "Cannot start a store: --max-txn-ops is 0, expected a number from 1",
    );
  });

  it("stop() closes clients, and aborts the `stopped` signal", async () => {
    const store = await startStore();
    const client = store.client();
    const watch = await client.watch("a");
    const ended = watch[Symbol.asyncIterator]().next();
    await Promise.all([store.stop(), store.stop()]);
    expect(await ended).toEqual({ done: true, value: undefined });
    expect(store.stopped.aborted).toBe(true);
  });
});
