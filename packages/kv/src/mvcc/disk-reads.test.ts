import { describe, expect, it } from "vitest";
import { DiskReads, type Piece } from "./disk-reads.ts";
import { STORE_LIMITS } from "./store-limits.ts";

function open(backend: { deviceReads?: number } = {}) {
  const disk = { nowMs: 0, readMs: 0.01, fetched: [] as string[] };
  const reads = new DiskReads(STORE_LIMITS, { monotonicMs: () => disk.nowMs }, backend);
  const pieceOf = (id: string): Piece => ({
    id,
    bytes: 4_096,
    read: () => (disk.nowMs += disk.readMs),
    fetch: async () => disk.fetched.push(id),
  });
  const block = (count: number, readMs: number): void => {
    disk.readMs = readMs;
    for (let i = 0; i < count; i++) reads.take(pieceOf("blocking"));
  };
  const fetch = async (id: string, isUrgent = false): Promise<void> =>
    await reads.readAhead(() => reads.want(pieceOf(id)), isUrgent);
  return { disk, reads, block, fetch, pieceOf };
}

describe("DiskReads", () => {
  it("reads ahead after several slow reads, but not after one pause", () => {
    const { reads, block } = open();
    block(1, 500);
    block(1_000, 0.01);
    expect(reads.isSlow).toBe(false);
    block(40, 0.2);
    expect(reads.isSlow).toBe(true);
  });

  it("stops its dry runs once they miss nothing, and resumes them after two slow reads", () => {
    const { reads, block } = open();
    block(4, 5);
    for (let i = 0; i < 200_000; i++) void reads.readAhead(() => {});
    expect(reads.isSlow).toBe(false);
    block(2, 5);
    expect(reads.isSlow).toBe(true);
  });

  it("ignores slow reads while the kernel reads nothing from a device", () => {
    const backend = { deviceReads: 8 };
    const { reads, block } = open(backend);
    block(4, 5);
    while (reads.isSlow) void reads.readAhead(() => {});
    block(100, 5);
    expect(reads.isSlow).toBe(false);
    backend.deviceReads++;
    block(2, 5);
    expect(reads.isSlow).toBe(true);
  });

  it.each([
    [8, true],
    [0, false],
  ])("with %i sectors read per fetch, stays slow: %s", async (sectors, isSlow) => {
    const backend = { deviceReads: 8 };
    const { reads, block, fetch } = open(backend);
    block(4, 5);
    for (let i = 0; i < STORE_LIMITS.slowFetches; i++, backend.deviceReads += sectors) {
      await fetch(String(i));
    }
    expect(reads.isSlow).toBe(isSlow);
  });

  it("interrupts a read as soon as the disk turns out to be slow", async () => {
    const { disk, reads, pieceOf } = open();
    disk.readMs = 5;
    const pieces = Array.from({ length: 100 }, (_, i) => pieceOf(String(i)));
    const steps = reads.read(
      () => pieces.map((piece) => reads.peek(piece)).length,
      () => pieces.forEach((piece) => reads.want(piece)),
    );
    await steps.next().value;
    expect([steps.next().value, reads.counts.blocking]).toEqual([100, 4]);
  });

  it("lets a long read look further only if it must wait and the queue is short", async () => {
    const { reads, block, fetch, pieceOf } = open();
    block(4, 5);
    const answers: boolean[] = [];
    const ask = async (id: string) =>
      await reads.readAhead(() => {
        reads.want(pieceOf(id));
        answers.push(reads.shouldLookFurther);
      });
    await ask("first");
    await ask("first");
    await Promise.all([...Array.from({ length: 300 }, (_, i) => fetch(String(i))), ask("second")]);
    expect(answers).toEqual([true, false, false]);
  });

  it("fetches each piece once, a few at a time, and urgent ones first", async () => {
    const { disk, reads, block, fetch } = open();
    block(4, 5);
    const waits = Array.from({ length: 100 }, (_, i) => fetch(String(i % 50)));
    const running = disk.fetched.length;
    expect(running).toBeLessThan(20);
    disk.nowMs += 7;
    expect(reads.stalledMs).toBe(7);
    await Promise.all([...waits, fetch("urgent", true)]);
    expect([disk.fetched.length, disk.fetched[running], reads.stalledMs]).toEqual([
      51,
      "urgent",
      0,
    ]);
  });
});
