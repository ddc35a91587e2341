/**
 * Compares the history with a model that keeps every state. Runs with our store, and with the
 * original etcd if it is installed.
 */
import { randomBytes } from "node:crypto";
import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { type Clock, silentLogger, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { EtcdClient } from "@sagong/kv/client";
import * as fc from "fast-check";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { readChangesInRange } from "../../src/history/follow-changes.ts";
import { History } from "../../src/history/history.ts";
import { formatTimeToSeconds } from "../../src/history/moment.ts";
import { KvStorage } from "../../src/storage/kv-storage.ts";
import { hasEtcd, startEtcd } from "../storage/etcd-process.ts";
import { openOneMemberStore } from "../storage/one-member-store.ts";

interface Fixture {
  readonly client: EtcdClient;
  close(): Promise<void>;
}

const HOUR_MS = 3_600_000;
const INTERVAL_MS = 300_000;
const PODS = { storage: { folder: "pods" } } as KindDefinition; // The history only needs this field.

historySuite("History on a member of our store", openOneMemberStore);
historySuite("History on etcd (needs etcd-server)", hasEtcd ? startEtcd : undefined);

function historySuite(name: string, open: (() => Promise<Fixture>) | undefined): void {
  describe.skipIf(open === undefined)(name, () => {
    let fixture: Fixture;
    let world: HistoryHarness;
    beforeAll(async () => {
      if (open) fixture = await open();
    });
    afterAll(() => fixture.close());
    beforeEach(async () => {
      await clear(fixture.client);
      world = new HistoryHarness(fixture.client, 24 * HOUR_MS);
    });

    it("returns every object at every revision that the store has compacted", async () => {
      const operation = fc.record({
        name: fc.constantFrom("a", "b", "c"),
        data: fc.option(fc.string({ maxLength: 8 }), { freq: 4 }),
        isTurn: fc.integer({ min: 0, max: 5 }).map((n) => n === 0),
      });
      const programs = fc.array(operation, { minLength: 1, maxLength: 30 });
      await fc.assert(
        fc.property(programs, async (program) => {
          await clear(fixture.client);
          const one = new HistoryHarness(fixture.client, 24 * HOUR_MS);
          for (const { name: object, data, isTurn } of program) {
            await one.write(object, data ?? undefined);
            if (isTurn) await one.runCompactorInterval(INTERVAL_MS);
          }
          await one.runCompactorInterval(INTERVAL_MS);
          await one.runCompactorInterval(INTERVAL_MS);
          for (const { version, state } of one.states) {
            expect(await one.namesAt(version)).toEqual(state);
          }
        }),
        { numRuns: 8 },
      );
    });

    it("finds the revision for a given time", async () => {
      const { clock, past } = world;
      const version = await world.write("a", "1");
      const ms = clock.wallMs();
      clock.advance(60_000);
      await world.write("a", "2");
      for (let turn = 0; turn < 3; turn++) {
        await expect(past.resolveMoment(new Date(ms + 1_000).toISOString())).resolves.toMatchObject(
          {
            revision: version,
          },
        );
        await expect(past.resolveMoment(String(version))).resolves.toEqual({
          revision: version,
          ms,
        });
        await world.runCompactorInterval(INTERVAL_MS);
      }
    });

    it("reports who made each change, even for a deleted object", async () => {
      const versions = [await world.write("a", "1", "ann"), await world.write("a", "2", "bob")];
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      versions.push(await world.write("a", undefined, "cleo"));
      const { first, changes } = await world.past.changes("/pods/default/a");
      expect(first).toBeUndefined();
      expect(changes.map(({ version, user }) => ({ version, user }))).toEqual(
        ["ann", "bob", "cleo"].map((user, at) => ({ version: versions[at], user })),
      );
      expect(changes.map(({ after }) => dataOf(after?.object))).toEqual(["1", "2", undefined]);
    });

    it("finds deleted objects, and who requested their deletion", async () => {
      await world.write("old", "1", "ann");
      const first = await world.write("old", undefined, "ann");
      for (const name of ["again", "held"]) await world.write(name, "1", "ann");
      await world.write("again", undefined, "bob");
      await world.write("again", "2", "bob");
      const request = await world.requestDeletion("held", "cleo");
      await world.write("held", undefined, "system:controller");
      for (let turn = 0; turn < 3; turn++) {
        const found = await world.past.listDeletions({ prefix: "/pods/", limit: 10 });
        expect(found.map(({ key, version, user }) => ({ key, version, user }))).toEqual([
          { key: "/pods/default/held", version: request, user: "cleo" },
          { key: "/pods/default/old", version: first, user: "ann" },
        ]);
        await world.runCompactorInterval(INTERVAL_MS);
      }
      const [latest, ...others] = await world.past.listDeletions({ prefix: "/pods/", limit: 1 });
      expect([latest?.key, others]).toEqual(["/pods/default/held", []]);
      expect(await world.past.listDeletions({ prefix: "/pods/other/", limit: 10 })).toEqual([]);
    });

    it("keeps history only for the configured retention", async () => {
      world = new HistoryHarness(fixture.client, HOUR_MS);
      const old = await world.write("a", "1");
      for (let turn = 0; turn < 12; turn++) await world.runCompactorInterval(INTERVAL_MS);
      expect(await world.namesAt(old)).toEqual({ a: "1" });
      for (let turn = 0; turn < 3; turn++) await world.runCompactorInterval(INTERVAL_MS);
      await expect(world.past.resolveMoment(String(old))).rejects.toMatchObject({
        reason: "Expired",
        message: expect.stringMatching(
          /the history starts later, at 2026-01-01T00:\d\d:\d\dZ/,
        ) as unknown,
      });
      await expect(world.past.resolveMoment("80m")).rejects.toMatchObject({ reason: "Expired" });
      await world.past.resolveMoment("55m");
    });

    it("restarts the history if another client has compacted unrecorded changes", async () => {
      await world.write("a", "1");
      await world.runCompactorInterval(INTERVAL_MS);
      const lost = await world.write("a", "2");
      const kept = await world.write("a", "3");
      await fixture.client.compact({ revision: kept });
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      await world.write("a", "4");
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      await expect(world.past.resolveMoment(String(lost))).rejects.toMatchObject({
        reason: "Expired",
      });
      expect(await world.namesAt(kept)).toEqual({ a: "3" });
    });

    it.each([
      ["before it was recorded", 0],
      ["later", 2],
    ])(
      "restarts the history if the data was restored from a copy made %s",
      async (_when, turns) => {
        await world.write("a", "1");
        for (let turn = 0; turn < turns; turn++) await world.runCompactorInterval(INTERVAL_MS);
        const lost = await world.write("a", "2");
        const kept = await world.write("a", "3");
        await fixture.client.compact({ revision: kept });
        const next = new HistoryHarness(fixture.client, 24 * HOUR_MS, world.clock);
        next.clock.advance(60_000);
        next.resume();
        const begins = `the history starts later, at ${formatTimeToSeconds(next.clock.wallMs())} (revision ${kept})`;
        await vi.waitFor(() => expect(next.past.list("/pods/", lost)).rejects.toThrow(begins));
        await expect(next.past.resolveMoment("30s")).rejects.toThrow(begins);
      },
    );

    it("omits a change if compaction has removed its previous value", async () => {
      const after = await world.write("a", "1");
      const compacted = await world.write("a", "2");
      const to = await world.write("a", "3");
      await fixture.client.compact({ revision: compacted });
      const supportsProgressRequests = (): Promise<boolean> =>
        world.storage.supportsProgressRequests();
      const dependencies = { store: fixture.client, clock: realClock(), supportsProgressRequests };
      const changes = await readChangesInRange(
        { key: "/pods/default/a" },
        { after, to },
        dependencies,
      );
      expect(changes).toMatchObject([{ version: to, before: { version: compacted } }]);
    });

    it("several API servers record a single shared history", async () => {
      const other = new HistoryHarness(fixture.client, 24 * HOUR_MS, world.clock);
      const first = await world.write("a", "1", "ann");
      const second = await other.write("a", "2", "bob");
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      expect(await other.namesAt(first)).toEqual({ a: "1" });
      expect(await world.namesAt(second)).toEqual({ a: "2" });
      const { changes } = await other.past.changes("/pods/default/a");
      expect(changes.map(({ user }) => user)).toEqual(["ann", "bob"]);
      await other.close();
    });

    it("records more data than fits in one store value", async () => {
      const large = Array.from({ length: 4 }, () => randomBytes(600_000).toString("base64"));
      const versions: number[] = [];
      for (const data of large) versions.push(await world.write("a", data));
      for (let turn = 0; turn < 3; turn++) await world.runCompactorInterval(INTERVAL_MS);
      for (const [at, version] of versions.entries()) {
        expect((await world.namesAt(version))["a"] === large[at]).toBe(true);
      }
    });

    it("reports that it does not record leases", async () => {
      const key = "/leases/kube-system/one";
      const version = (await world.storage.create(key, { metadata: { name: "one" } })) ?? 0;
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      await world.runCompactorInterval(INTERVAL_MS);
      await expect(world.past.list("/leases/", version)).rejects.toMatchObject({
        message: expect.stringContaining("no history is kept of leases") as unknown,
      });
    });
  });
}

interface ObjectWithData extends KubeObject {
  readonly data?: string;
}

function dataOf(object: KubeObject | undefined): string | undefined {
  return (object as ObjectWithData | undefined)?.data;
}

/** The storage and history of one API server, and the expected states after each of its writes. */
class HistoryHarness {
  readonly clock: VirtualClock;
  readonly storage: KvStorage;
  readonly states: {
    readonly version: number;
    readonly state: Readonly<Record<string, string>>;
  }[] = [];
  readonly #history: History;
  readonly #client: EtcdClient;
  #past: number | undefined;

  constructor(client: EtcdClient, keptMs: number, clock: VirtualClock = new VirtualClock()) {
    this.#client = client;
    this.clock = clock;
    this.storage = new KvStorage(client);
    this.#history = new History(keptMs, {
      store: client,
      // Timers are real. Only the time of day is virtual.
      clock: { ...realTimers(), wallMs: () => clock.wallMs() },
      logger: silentLogger,
      server: Math.random().toString(36),
      read: (kv) => this.storage.read(kv),
      supportsProgressRequests: () => this.storage.supportsProgressRequests(),
    });
  }

  resume(): void {
    this.#history.resume();
  }

  get past(): History["past"] {
    return this.#history.past;
  }

  /** Writes the data, or deletes the object if `data` is undefined. */
  async write(name: string, data: string | undefined, user = "somebody"): Promise<number> {
    const key = `/pods/default/${name}`;
    const stored = await this.storage.get(key);
    const object: ObjectWithData = { metadata: { name }, ...(data === undefined ? {} : { data }) };
    const version =
      data === undefined
        ? stored && (await this.storage.delete(key, stored.version))
        : stored
          ? await this.storage.update(key, object, stored.version)
          : await this.storage.create(key, object);
    if (version === undefined) return 0;
    this.#history.recordAuthor(PODS, version, { user: { name: user, groups: [] } });
    const { [name]: _before, ...others } = this.states.at(-1)?.state ?? {};
    this.states.push({ version, state: data === undefined ? others : { ...others, [name]: data } });
    return version;
  }

  /** The first step of a deletion that waits for finalizers. */
  async requestDeletion(name: string, user: string): Promise<number> {
    const key = `/pods/default/${name}`;
    const { version: before = 0 } = (await this.storage.get(key)) ?? {};
    const object = { metadata: { name, deletionTimestamp: "2026-01-01T00:00:00Z" } };
    const version = (await this.storage.update(key, object, before)) ?? 0;
    this.#history.recordAuthor(PODS, version, { user: { name: user, groups: [] } });
    return version;
  }

  /** Simulates one interval of the compactor and the compaction after it. */
  async runCompactorInterval(ms: number): Promise<void> {
    this.clock.advance(ms);
    await this.#history.record?.(ms / 2);
    const { header } = await this.#client.range({ key: bytes("/") });
    const revision = this.#past;
    this.#past = header?.revision;
    // Fails if another server has already compacted this revision.
    if (revision !== undefined) await this.#client.compact({ revision }).catch(() => {});
  }

  async namesAt(version: number): Promise<Readonly<Record<string, string>>> {
    const items = await this.past.list("/pods/", version);
    return Object.fromEntries(
      items.map(({ key, object }) => [key.slice("/pods/default/".length), dataOf(object) ?? ""]),
    );
  }

  async close(): Promise<void> {
    await this.#history.close();
  }
}

async function clear(client: EtcdClient): Promise<void> {
  const all = { key: bytes("/registry/"), rangeEnd: bytes("/registry0") };
  const { header } = await client.deleteRange(all);
  // Fails if nothing was deleted and the revision is already compacted.
  await client.compact({ revision: header?.revision ?? 0 }).catch(() => {});
}

function realTimers(): Omit<Clock, "wallMs"> {
  const clock = realClock();
  return {
    monotonicMs: () => clock.monotonicMs(),
    schedule: (delayMs, callback) => clock.schedule(delayMs, callback),
  };
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
