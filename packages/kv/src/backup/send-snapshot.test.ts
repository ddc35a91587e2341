import { createHash } from "node:crypto";
import { concatBytes, decodeUtf8, VirtualClock } from "@sagong/base";
import { beforeEach, describe, expect, it } from "vitest";
import { Membership } from "../cluster/membership.ts";
import { KeyValue } from "../gen/kv.ts";
import { StepDriver } from "../state/step-driver.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { BoltDatabase } from "./bolt/read-database.ts";
import { readRevision } from "../mvcc/etcd-key-bucket.ts";
import { SnapshotStreams } from "./send-snapshot.ts";

let fixture: StateFixture;
let clock: VirtualClock;
let streams: SnapshotStreams;

beforeEach(() => {
  fixture = new StateFixture();
  clock = new VirtualClock();
  const members = [{ id: 7n, name: "a", peerUrls: ["http://a:2380"] }];
  const identity = { clusterId: 1n, memberId: 7n, members };
  streams = new SnapshotStreams({
    store: fixture.store,
    lessor: fixture.lessor,
    auth: fixture.auth,
    membership: new Membership(identity, fixture.backend),
    machine: { appliedIndex: 9, appliedTerm: 2 },
    driver: new StepDriver({ store: fixture.store, clock, defer: setImmediate }),
    clock,
    header: (revision) => ({ clusterId: 1n, memberId: 7n, revision, raftTerm: 2 }),
  });
});

describe("SnapshotStreams", () => {
  it("sends the store as of the stream's start, despite later writes and compactions", async () => {
    fixture.put("a", "1");
    fixture.put("a", "2");
    fixture.delete("a");
    // Writes more data than the stream reads in one step.
    for (let i = 0; i < 40; i++) fixture.put(`b${i}`, "x".repeat(20_000));
    const stream = streams.stream();
    const first = await stream.next();
    fixture.put("a", "3");
    fixture.compact(44);
    while (fixture.store.wantsCleanUp && !fixture.store.isCleanUpHeld)
      fixture.store.compactStep(50);
    const rest = await bytesOf(stream);
    const file = concatBytes([first.value?.blob ?? new Uint8Array(), rest]);
    const keys = versionsIn(file);
    expect(keys.slice(0, 4)).toEqual(["2.0 a=1", "3.0 a=2", "4.0 a deleted", "5.0 b0=xxx"]);
    expect(keys).toHaveLength(43);
  });

  it("omits compacted versions that clean-up has not removed yet", async () => {
    fixture.put("a", "1");
    fixture.put("a", "2");
    fixture.put("b", "1");
    fixture.compact(3);
    expect(versionsIn(await bytesOf(streams.stream()))).toEqual(["3.0 a=2", "4.0 b=1"]);
  });

  it("counts down the remaining bytes, and ends with a hash of all the data that it sent", async () => {
    fixture.put("a", "1");
    const messages = [];
    for await (const message of streams.stream()) messages.push(message);
    const blobs = messages.map(({ blob }) => blob);
    const hash = createHash("sha256").update(concatBytes(blobs.slice(0, -1)));
    expect(blobs.at(-1)).toEqual(hash.digest());
    expect(messages[0]?.header?.revision).toBe(2);
    expect(messages[0]?.remainingBytes).toBe(concatBytes(blobs.slice(1, -1)).length);
  });

  it("stops reading when the client disconnects", async () => {
    for (let i = 0; i < 40; i++) fixture.put(`b${i}`, "x".repeat(20_000));
    const call = new AbortController();
    const first = streams.stream(call.signal).next();
    call.abort();
    await expect(first).rejects.toThrow("request timed out");
    fixture.compact(40);
    expect(fixture.store.isCleanUpHeld).toBe(false);
  });

  it("drops a client that reads nothing for a minute, so that compactions can continue", async () => {
    for (let i = 0; i < 40; i++) fixture.put(`b${i}`, "x".repeat(20_000));
    const stream = streams.stream();
    await stream.next();
    fixture.compact(40);
    expect(fixture.store.isCleanUpHeld).toBe(true);
    clock.advance(60_000);
    expect(fixture.store.isCleanUpHeld).toBe(false);
    await expect(bytesOf(stream)).rejects.toThrow("request timed out");
  });
});

async function bytesOf(stream: ReturnType<SnapshotStreams["stream"]>): Promise<Uint8Array> {
  const blobs: Uint8Array[] = [];
  for await (const { blob } of stream) blobs.push(blob);
  return concatBytes(blobs);
}

function versionsIn(bytes: Uint8Array): string[] {
  const database = new BoltDatabase({
    sizeBytes: bytes.length - 32,
    read: (offset, length) => bytes.subarray(offset, offset + length),
  });
  return [...database.pairs("key")].map(([at, version]) => {
    const revision = readRevision(at);
    const { key, value } = KeyValue.decode(version);
    const text = revision?.isDelete ? " deleted" : `=${decodeUtf8(value.subarray(0, 3))}`;
    return `${revision?.main}.${revision?.sub} ${decodeUtf8(key)}${text}`;
  });
}
