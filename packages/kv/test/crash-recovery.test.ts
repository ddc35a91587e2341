/** A member that is killed during writes has all acknowledged writes after its next start. */
import { readdir } from "node:fs/promises";
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { createChannel, RpcError } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { KvService, PutRequest, RangeRequest } from "../src/gen/rpc.ts";
import { clusterConfigs, eventually, startDaemon, temporaryDir } from "./member-cluster.ts";

const kv = KvService.methods;
const WRITERS = 20;
const ROUNDS = 3;
/** The values are large enough that their blocks are stored in files. */
const VALUE_BYTES = 2_000;
/** Acknowledged writes before each kill. */
const WRITES_BEFORE_KILL = 400;

describe("kill -9 during writes", () => {
  it("loses no acknowledged write in three crashes", async () => {
    const dir = await temporaryDir();
    const [config] = await clusterConfigs(dir.path, 1, {
      snapshotCount: 300,
      snapshotCatchUpEntries: 50,
    });
    if (!config) throw new Error("no config");
    const acknowledged = new Map<string, number>();
    for (let round = 0; round < ROUNDS; round++) {
      const daemon = startDaemon(config);
      const channel = createChannel({ endpoint: config.listenClientUrls[0]?.text ?? "" });
      let alive = true;
      let count = 0;
      const writer = async (id: number): Promise<void> => {
        for (let i = 0; alive; i++) {
          const key = `writer-${id}`;
          const value = round * 1_000_000 + i;
          const request = PutRequest.create({
            key: encodeUtf8(key),
            value: encodeUtf8(String(value).padEnd(VALUE_BYTES)),
          });
          try {
            await channel.unary(kv.put, request, { timeoutMs: 5_000 });
            acknowledged.set(key, value);
            count++;
          } catch (error) {
            // The member has not started yet or was killed, so the outcome of this write is
            // unknown.
            if (!(error instanceof RpcError)) throw error;
          }
        }
      };
      const writers = Array.from({ length: WRITERS }, (_, id) => writer(id));
      await eventually(() => count >= WRITES_BEFORE_KILL || undefined, "writes are acknowledged");
      daemon.child.kill("SIGKILL");
      expect(await daemon.exited).toBe("SIGKILL");
      alive = false;
      await Promise.all(writers);
      await channel.close();
    }
    const daemon = startDaemon(config);
    const channel = createChannel({ endpoint: config.listenClientUrls[0]?.text ?? "" });
    const all = RangeRequest.create({
      key: encodeUtf8("writer-"),
      rangeEnd: encodeUtf8("writer."),
    });
    const { kvs } = await eventually(
      () => channel.unary(kv.range, all, { timeoutMs: 5_000 }).catch(() => undefined),
      "the member is back",
    );
    const found = new Map(kvs.map((pair) => [decodeUtf8(pair.key), decodeUtf8(pair.value)]));
    expect(found.size).toBe(WRITERS);
    const names = await readdir(dir.path, { recursive: true });
    expect(names.filter((name) => name.endsWith(".blocks"))).not.toEqual([]);
    for (const [key, value] of acknowledged) {
      // An in-flight write may have been applied after the last acknowledged write.
      expect(Number(found.get(key))).toBeGreaterThanOrEqual(value);
    }
    await channel.close();
    daemon.child.kill("SIGTERM");
    expect(await daemon.exited).toBe(0);
    await dir.remove();
  }, 60_000);
});
