import { CONFIG_MAPS, expiredError, notServedError, type WatchEvent } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import {
  advanceClock,
  advanceClockUntil,
  type MemoryCluster,
  openMemoryCluster,
  settle,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { INITIAL_EVENTS_END, type ObjectClient, type WatchOptions } from "../object-client.ts";
import { Informer } from "./informer.ts";
import { SharedObjects } from "./shared-objects.ts";

const clock = new VirtualClock();

/** The next step of a watch: an event, its end, or an error. */
type Step = WatchEvent<ConfigMap> | "end" | Error;

/** A server whose watches follow a script. A watch without further steps waits to be closed. */
class ScriptedWatches {
  readonly asked: WatchOptions[] = [];
  readonly #steps: Step[] = [];
  #wake: () => void = () => {};

  addSteps(...steps: Step[]): void {
    this.#steps.push(...steps);
    this.#wake();
  }

  /** An informer only calls `watch`. */
  get client(): ObjectClient {
    const watch = (_resource: unknown, options: WatchOptions): AsyncIterable<unknown> => {
      this.asked.push(options);
      return this.#play(options.signal);
    };
    return { watch } as unknown as ObjectClient;
  }

  async *#play(signal: AbortSignal | undefined): AsyncGenerator {
    while (!signal?.aborted) {
      const step = this.#steps.shift();
      if (step === "end") return;
      if (step instanceof Error) throw step;
      if (step) yield step;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
          signal?.addEventListener("abort", () => resolve());
        });
    }
  }
}

function object(name: string, version: number, uid: string = `uid-${name}`): ConfigMap {
  return { metadata: { name, namespace: "default", uid, resourceVersion: String(version) } };
}

const addedStep = (...args: Parameters<typeof object>): Step => ({
  type: "ADDED",
  object: object(...args),
});
const modifiedStep = (...args: Parameters<typeof object>): Step => ({
  type: "MODIFIED",
  object: object(...args),
});
const deletedStep = (...args: Parameters<typeof object>): Step => ({
  type: "DELETED",
  object: object(...args),
});
function bookmark(version: number, { isEnd = false } = {}): Step {
  const annotations = isEnd ? { [INITIAL_EVENTS_END]: "true" } : {};
  return { type: "BOOKMARK", object: { metadata: { resourceVersion: `${version}`, annotations } } };
}
const syncBookmark = (version: number): Step => bookmark(version, { isEnd: true });

function startInformer(server: ScriptedWatches, told: string[] = []): Informer<ConfigMap> {
  const informer = new Informer(
    { resource: CONFIG_MAPS },
    { client: server.client, clock, logger: silentLogger },
  );
  informer.onChange((now, before) => void told.push(textOf(now, before)));
  return informer.start();
}

function textOf(now: ConfigMap | undefined, before: ConfigMap | undefined): string {
  const version = (one: ConfigMap | undefined): string => one?.metadata.resourceVersion ?? "-";
  return `${(now ?? before)?.metadata.name} ${version(before)}→${version(now)}`;
}

const namesOf = (informer: Informer<ConfigMap>): (string | undefined)[] =>
  informer.list().map(({ metadata }) => metadata.name);

describe("Informer", () => {
  it("keeps only the projection of listed and changed objects", async () => {
    const server = new ScriptedWatches();
    const informer = new Informer<ConfigMap>(
      {
        resource: CONFIG_MAPS,
        projection: { name: "metadata", project: ({ metadata }) => ({ metadata }) },
      },
      { client: server.client, clock, logger: silentLogger },
    ).start();
    const data = { large: "text" };
    server.addSteps({ type: "ADDED", object: { ...object("a", 1), data } }, syncBookmark(2));
    server.addSteps({ type: "MODIFIED", object: { ...object("b", 3), data } });
    await settle();
    expect(informer.list()).toEqual([object("a", 1), object("b", 3)]);
    await informer.close();
  });

  it("calls no handlers before the initial list is complete", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(addedStep("a", 1), addedStep("b", 2));
    await settle();
    expect([told, informer.hasSynced, informer.list()]).toEqual([[], false, []]);
    server.addSteps(syncBookmark(5));
    await informer.synced();
    expect(told).toEqual(["a -→1", "b -→2"]);
    expect(informer.get("default/b")).toEqual(object("b", 2));
    await informer.close();
  });

  it("restarts an interrupted initial list, and discards the partial result", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    server.addSteps(
      addedStep("gone", 1),
      new Error("connection reset"),
      addedStep("a", 2),
      syncBookmark(9),
    );
    await advanceClockUntil(clock, () => informer.hasSynced);
    expect(namesOf(informer)).toEqual(["a"]);
    expect(server.asked.map(({ sendInitialEvents }) => sendInitialEvents)).toEqual([true, true]);
    await informer.close();
  });

  it("warns once about a persistent error, and warns again only after a successful watch", async () => {
    const server = new ScriptedWatches();
    const warned: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: string, fields?: object) => warned.push(fields) };
    const dependencies = { client: server.client, clock, logger };
    const informer = new Informer({ resource: CONFIG_MAPS }, dependencies).start();
    const forbidden = new Error("forbidden");
    server.addSteps(forbidden, forbidden, addedStep("a", 1), syncBookmark(1));
    await advanceClockUntil(clock, () => informer.hasSynced);
    expect(warned).toEqual([{ resource: "configmaps", error: "forbidden" }]);
    server.addSteps("end", forbidden);
    await advanceClockUntil(clock, () => warned.length === 2);
    await informer.close();
  });

  it("follows changes, and passes the previous object to handlers", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(
      addedStep("a", 1),
      syncBookmark(1),
      addedStep("b", 2),
      modifiedStep("a", 3),
      deletedStep("b", 4),
    );
    await settle();
    expect(told).toEqual(["a -→1", "b -→2", "a 1→3", "b 2→-"]);
    expect(namesOf(informer)).toEqual(["a"]);
    await informer.close();
  });

  it("resumes from the last seen version, including bookmarks, without relisting", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(addedStep("a", 1), syncBookmark(5), modifiedStep("a", 7), "end", bookmark(12));
    server.addSteps(new Error("connection reset"), modifiedStep("a", 15));
    await advanceClock(clock, 5_000);
    expect(server.asked.map(({ resourceVersion }) => resourceVersion)).toEqual([
      undefined,
      "7",
      "12",
    ]);
    expect(told).toEqual(["a -→1", "a 1→7", "a 7→15"]);
    await informer.close();
  });

  it("relists after 410 Expired, and reports only the differences", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(
      addedStep("kept", 1),
      addedStep("gone", 2),
      syncBookmark(3),
      "end",
      expiredError("too old resource version: 5 (9)"),
      "end",
    );
    await advanceClock(clock, 300);
    told.length = 0;
    server.addSteps(addedStep("kept", 8), addedStep("new", 9), syncBookmark(10));
    await advanceClock(clock, 5_000);
    expect(server.asked.at(-1)?.sendInitialEvents).toBe(true);
    expect(told).toEqual(["gone 2→-", "kept 1→8", "new -→9"]);
    await informer.close();
  });

  it("onChangeInSteps() reports each object once as new, even if it changes during a pause", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    for (let i = 0; i < 1_003; i++) server.addSteps(addedStep(`n${i}`, 1));
    server.addSteps(syncBookmark(1));
    await informer.synced();
    const told: string[] = [];
    const pause = async (): Promise<void> => {
      told.length = 0;
      server.addSteps(modifiedStep("n0", 2), modifiedStep("n1000", 3), deletedStep("n1001", 4));
      await settle();
    };
    await informer.onChangeInSteps((now, before) => void told.push(textOf(now, before)), pause);
    expect(told).toEqual(["n0 1→2", "n1000 -→3", "n1002 -→1"]);
    await informer.close();
  });

  it("reports no shared object that a new list shows unchanged", async () => {
    const server = new ScriptedWatches();
    const sharedObjects = new SharedObjects();
    const dependencies = { client: server.client, clock, logger: silentLogger, sharedObjects };
    const informer = new Informer({ resource: CONFIG_MAPS }, dependencies).start();
    const told: string[] = [];
    informer.onChange((now, before) => void told.push(textOf(now, before)));
    server.addSteps(addedStep("a", 1), addedStep("b", 2), syncBookmark(2), expiredError("old"));
    server.addSteps(addedStep("a", 1), addedStep("b", 3), syncBookmark(3));
    await advanceClock(clock, 5_000);
    expect(told).toEqual(["a -→1", "b -→2", "b 2→3"]);
    await informer.close();
  });

  it("reports an object that was recreated under the same name as a delete and an add", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(
      addedStep("a", 1, "first"),
      syncBookmark(3),
      "end",
      expiredError("too old resource version: 5 (9)"),
    );
    server.addSteps(addedStep("a", 8, "second"), syncBookmark(10));
    await advanceClock(clock, 5_000);
    expect(told).toEqual(["a -→1", "a 1→-", "a -→8"]);
    await informer.close();
  });

  it("calls handlers in registration order, and continues after one throws", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    const called: string[] = [];
    informer.onChange(() => {
      called.push("first");
      throw new Error("a bug of a handler");
    });
    informer.onChange(() => void called.push("second"));
    server.addSteps(addedStep("a", 1), syncBookmark(1));
    await informer.synced();
    expect(called).toEqual(["first", "second"]);
    expect(server.asked).toHaveLength(1);
    await informer.close();
  });

  it("onChange() replays existing objects to a late handler", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    server.addSteps(addedStep("a", 1), addedStep("b", 2), syncBookmark(2));
    await informer.synced();
    const told: string[] = [];
    informer.onChange((now, before) => void told.push(textOf(now, before)));
    expect(told).toEqual(["a -→1", "b -→2"]);
    await informer.close();
  });

  it("backs off up to 10 s on consecutive failures, and resets after an event", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    server.addSteps(addedStep("a", 1), syncBookmark(1));
    await informer.synced();
    server.addSteps(...Array.from({ length: 9 }, () => new Error("connection refused")));
    const beganMs = clock.monotonicMs();
    await advanceClockUntil(clock, () => server.asked.length === 10, 120_000);
    expect(clock.monotonicMs() - beganMs).toBe(200 + 400 + 800 + 1600 + 3200 + 6400 + 3 * 10_000);
    server.addSteps(modifiedStep("a", 3), new Error("connection reset"));
    await advanceClock(clock, 200);
    expect(server.asked).toHaveLength(11);
    await informer.close();
  });

  it("waitForVersion() restarts the watch, and resolves when a bookmark reaches the version", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    server.addSteps(addedStep("a", 1), syncBookmark(3));
    await informer.synced();
    let isThere = false;
    const reached = informer.waitForVersion("9").then(() => (isThere = true));
    await settle();
    expect(server.asked.map(({ resourceVersion }) => resourceVersion)).toEqual([undefined, "3"]);
    server.addSteps(bookmark(8));
    await settle();
    expect(isThere).toBe(false);
    server.addSteps(bookmark(9));
    await reached;
    await informer.waitForVersion("9"); // The version is already known.
    expect(server.asked).toHaveLength(2);
    await informer.close();
  });

  it("waitForVersion() relists if the server does not report its progress", async () => {
    const server = new ScriptedWatches();
    const told: string[] = [];
    const informer = startInformer(server, told);
    server.addSteps(addedStep("a", 1), syncBookmark(3));
    await informer.synced();
    const reached = informer.waitForVersion("9");
    await advanceClock(clock, 1_000);
    expect(server.asked.at(-1)?.sendInitialEvents).toBe(true);
    server.addSteps(addedStep("a", 1), addedStep("b", 5), syncBookmark(7)); // Another store may count differently.
    await reached;
    expect(told).toEqual(["a -→1", "a 1→1", "b -→5"]);
    await informer.close();
  });

  it("waitForVersion() resolves when the informer is closed", async () => {
    const informer = startInformer(new ScriptedWatches());
    const reached = informer.waitForVersion("9");
    await informer.close();
    await reached;
  });

  it("close() ends a waiting watch", async () => {
    const server = new ScriptedWatches();
    const informer = startInformer(server);
    await settle();
    await informer.close();
    expect(server.asked[0]?.signal?.aborted).toBe(true);
  });
});

describe("Informer on a registry", () => {
  let cluster: MemoryCluster;
  beforeEach(async () => {
    cluster = await openMemoryCluster({ clock });
  });
  afterEach(() => cluster.close());

  it("converges to the registry's state after any changes and compactions", async () => {
    const { client } = cluster;
    const random = seededRandom(3);
    const informer = new Informer(
      { resource: CONFIG_MAPS },
      { client, clock, logger: silentLogger },
    ).start();
    const mirrored = new Map<string, string | undefined>();
    informer.onChange((now, before) => {
      if (now) mirrored.set(now.metadata.name ?? "", now.metadata.uid);
      else mirrored.delete(before?.metadata.name ?? "");
    });
    await informer.synced();
    for (let step = 0; step < 200; step++) {
      const name = `c-${random.nextUint32() % 5}`;
      const key = { namespace: "default", name };
      const there = await client.get(CONFIG_MAPS, key).catch(() => undefined);
      if (!there) await client.create(CONFIG_MAPS, { metadata: key });
      else if (random.nextUint32() % 2) await client.delete(CONFIG_MAPS, key);
      else await client.update(CONFIG_MAPS, { ...there, data: { step: `${step}` } });
    }
    await settle();
    const { items } = await client.list(CONFIG_MAPS, { namespace: "default" });
    const byName = (all: readonly ConfigMap[]): ConfigMap[] =>
      all.toSorted((a, b) => (a.metadata.name ?? "").localeCompare(b.metadata.name ?? ""));
    expect(byName(informer.list())).toEqual(byName(items));
    expect(mirrored).toEqual(
      new Map(items.map(({ metadata }) => [metadata.name ?? "", metadata.uid])),
    );
    await informer.close();
  });
});

it("an optional Informer ends all waits if the server lacks its resource, and keeps trying", async () => {
  const server = new ScriptedWatches();
  server.addSteps(notServedError(), addedStep("a", 1), syncBookmark(1));
  const dependencies = { client: server.client, clock, logger: silentLogger, isOptional: true };
  const informer = new Informer({ resource: CONFIG_MAPS }, dependencies).start();
  await Promise.all([informer.synced(), informer.waitForVersion("9")]);
  await advanceClock(clock, 1_000);
  expect(informer.list()).toHaveLength(1);
  await informer.close();
});
