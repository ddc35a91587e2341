import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { CHUNK_BYTES, ChunkPool } from "./chunk-pool.ts";

describe("ChunkPool", () => {
  it("take() reuses a returned chunk, or allocates a new one", () => {
    const pool = new ChunkPool(new VirtualClock());
    const [first, second] = [pool.take(), pool.take()];
    expect(first).not.toBe(second);
    pool.release([first]);
    expect(pool.take()).toBe(first);
    expect(pool.take()).not.toBe(second);
  });

  it("release() keeps at most 32 MiB, and frees it after ten idle seconds", () => {
    const clock = new VirtualClock();
    const pool = new ChunkPool(clock);
    pool.release(Array.from({ length: 600 }, () => new Uint8Array(CHUNK_BYTES)));
    expect(pool.freeBytes).toBe(32 * 1024 * 1024);
    clock.advance(9_000);
    pool.release([pool.take()]);
    clock.advance(9_000);
    expect(pool.freeBytes).toBeGreaterThan(0);
    clock.advance(1_000);
    expect(pool.freeBytes).toBe(0);
  });

  it("close() frees all chunks, including those returned later", () => {
    const pool = new ChunkPool(new VirtualClock());
    const [first, second] = [pool.take(), pool.take()];
    pool.release([first]);
    pool.close();
    pool.release([second]);
    expect(pool.freeBytes).toBe(0);
  });
});
