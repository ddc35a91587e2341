import { decodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { KeyValue } from "../gen/kv.ts";
import { runAll } from "../mvcc/steps.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { PreviousValues } from "./previous-values.ts";

const KEYS = 1_000;
const KEYS_PER_TXN = 250;
const VALUE_BYTES = 300;

/** Deletes keys that were written in a scattered order. The cache holds two blocks, and each read gets new memory. */
function deleteScatteredKeys() {
  const fixture = new StateFixture(undefined, { heldBytesMax: 240_000 });
  const { store, backend } = fixture;
  for (let i = 0; i < KEYS; i++) {
    const key = `k${(i * 389) % KEYS}`;
    store.put(key, { value: text(key.padEnd(VALUE_BYTES)), lease: 0n });
    if ((i + 1) % KEYS_PER_TXN === 0) store.endTransaction();
  }
  backend.commit();
  const get = backend.get.bind(backend);
  backend.get = (...args) => get(...args)?.slice();
  fixture.delete("k", "l");
  const { changes } = store.changesAt({ main: store.revision, sub: 0 }, Infinity);
  return { fixture, store, changes, previous: new PreviousValues(store, changes, 0) };
}

describe("PreviousValues.read()", () => {
  it("reads and holds less than twice the size of the values", () => {
    const { store, changes, previous } = deleteScatteredKeys();
    const { readBytes } = store.reads;
    runAll(previous.read(1));
    const values = previous.values.map((bytes) => bytes && KeyValue.decode(bytes).value);
    expect(values.map((value) => value && decodeUtf8(value).trim())).toEqual(
      changes.map(({ key }) => key),
    );
    expect(store.reads.readBytes - readBytes).toBeLessThan(2 * store.log.bytes);
    expect(store.reads.counts.blocking).toBeLessThan(KEYS / 10);
    const buffers = [...new Set(previous.values.map((bytes) => bytes?.buffer))];
    const heldBytes = buffers.reduce((sum, buffer) => sum + (buffer?.byteLength ?? 0), 0);
    expect(heldBytes).toBeLessThan(2 * KEYS * VALUE_BYTES);
  });

  it("leaves out the values that a compaction removes during a pause", () => {
    const { fixture, store, previous } = deleteScatteredKeys();
    const steps = previous.read(1);
    while (previous.values[0] === undefined) steps.next();
    const isRead = previous.values.map((bytes) => bytes !== undefined);
    fixture.compact(store.revision);
    fixture.cleanUp(KEYS);
    runAll(steps);
    expect(isRead).toContain(false);
    expect(previous.values.map((bytes) => bytes !== undefined)).toEqual(isRead);
  });
});
