import type { WatchEvent } from "@sagong/api";
import type { WatchObjectsBatch } from "@sagong/api/gen/grpc/object";
import { RpcError, StatusCode } from "@sagong/rpc";
import { describe, expect, it, vi } from "vitest";
import { WatchBatches } from "./watch-batches.ts";

interface SourceStats {
  taken: number;
  ended: number;
}

const event = (name: string, size = 0): WatchEvent =>
  ({ type: "ADDED", object: { metadata: { name }, data: "x".repeat(size) } }) as WatchEvent; // The kind of object does not matter.

function batchesOf(
  seen: SourceStats,
  source: (signal: AbortSignal) => AsyncGenerator<WatchEvent>,
  signal = new AbortController().signal,
): WatchBatches {
  return new WatchBatches(
    async function* counted(inner) {
      for await (const one of source(inner)) {
        seen.taken++;
        yield one;
      }
    },
    {
      signal,
      onEnd: () => seen.ended++,
      refusal: (error) => new RpcError(StatusCode.internal, String(error)),
    },
  );
}

function namesOf(batch: IteratorResult<WatchObjectsBatch>): string[] {
  const { events }: WatchObjectsBatch = batch.value;
  return events.map(({ object }) => {
    const tree: { metadata: { name: string } } = JSON.parse(Buffer.from(object).toString());
    return tree.metadata.name;
  });
}

async function* watchUntilAborted(signal: AbortSignal): AsyncGenerator<WatchEvent> {
  yield event("a");
  await new Promise((resolve) => signal.addEventListener("abort", resolve));
}

describe("WatchBatches", () => {
  it("next() sends only the identity of a deleted object to a client that caches objects", async () => {
    const metadata = {
      name: "a",
      namespace: "n",
      uid: "u",
      resourceVersion: "7",
      labels: { l: "1" },
    };
    const collectBatches = async (keepsObjects: boolean): Promise<unknown[]> => {
      const batches = new WatchBatches(
        async function* () {
          yield { type: "MODIFIED", object: { metadata, spec: {} } } as WatchEvent; // The kind of object does not matter.
          yield { type: "DELETED", object: { metadata, spec: {} } } as WatchEvent;
        },
        {
          signal: new AbortController().signal,
          keepsObjects,
          onEnd: () => {},
          refusal: (error) => new RpcError(StatusCode.internal, String(error)),
        },
      );
      await batches.next();
      const { events }: WatchObjectsBatch = (await batches.next()).value;
      return events.map(({ object }): unknown => JSON.parse(Buffer.from(object).toString()));
    };
    const whole = { metadata, spec: {} };
    const { labels: _labels, ...names } = metadata;
    expect(await collectBatches(true)).toEqual([whole, { metadata: names }]);
    expect(await collectBatches(false)).toEqual([whole, whole]);
  });

  it("next() returns an empty batch first, then all available events in one batch", async () => {
    const seen = { taken: 0, ended: 0 };
    const batches = batchesOf(seen, async function* () {
      for (const name of ["a", "b", "c"]) yield event(name);
    });
    expect(namesOf(await batches.next())).toEqual([]);
    expect(namesOf(await batches.next())).toEqual(["a", "b", "c"]);
    expect(await batches.next()).toEqual({ done: true, value: undefined });
    expect(await batches.next()).toEqual({ done: true, value: undefined });
    expect(seen.ended).toBe(1);
  });

  it("next() delivers all events before the error that ended the watch", async () => {
    const batches = batchesOf({ taken: 0, ended: 0 }, async function* () {
      yield event("a");
      throw new Error("too old");
    });
    await batches.next();
    expect(namesOf(await batches.next())).toEqual(["a"]);
    await expect(batches.next()).rejects.toThrow("too old");
    expect((await batches.next()).done).toBe(true);
  });

  it("buffers no more than its limits while the client does not read", async () => {
    const seen = { taken: 0, ended: 0 };
    const batches = batchesOf(seen, async function* () {
      for (let i = 0; i < 40; i++) yield event(`${i}`, 100_000);
    });
    await vi.waitFor(() => expect(seen.taken).toBe(11));
    await new Promise((resolve) => setImmediate(resolve));
    expect(seen.taken).toBe(11);
    const names: string[] = [];
    for (let next = await batches.next(); !next.done; next = await batches.next())
      names.push(...namesOf(next));
    expect(names).toEqual(Array.from({ length: 40 }, (_, i) => `${i}`));
  });

  it("return() ends the back end's watch, even while it is waiting", async () => {
    const seen = { taken: 0, ended: 0 };
    const batches = batchesOf(seen, watchUntilAborted);
    await batches.next();
    await batches.next();
    const pending = batches.next();
    await batches.return();
    expect((await pending).done).toBe(true);
    await vi.waitFor(() => expect(seen.ended).toBe(1));
  });

  it("ends the back end's watch when the call is cancelled while the buffer is full", async () => {
    const seen = { taken: 0, ended: 0 };
    const abort = new AbortController();
    batchesOf(
      seen,
      async function* () {
        for (;;) yield event("a", 2_000_000);
      },
      abort.signal,
    );
    await vi.waitFor(() => expect(seen.taken).toBe(1));
    abort.abort();
    await vi.waitFor(() => expect(seen.ended).toBe(1));
  });
});
