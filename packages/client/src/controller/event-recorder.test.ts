import { EVENTS, keyOf, NAMESPACES } from "@sagong/api";
import { eventDetailsOf } from "@sagong/api/extensions";
import type { Event } from "@sagong/api/gen/core-v1";
import { createLogger, type LogRecord, seededRandom, VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { EventRecorder, type RecordedEvent } from "./event-recorder.ts";

let clock: VirtualClock;
let cluster: MemoryCluster;
let recorder: EventRecorder;
let logged: LogRecord[];

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  logged = [];
  const logger = createLogger("debug", (record) => logged.push(record));
  recorder = new EventRecorder(
    { component: "test", host: "node-1" },
    { client: cluster.client, clock, random: seededRandom(1), logger },
  );
});
afterEach(() => cluster.close());

const podReference = (name: string): RecordedEvent["about"] => ({
  apiVersion: "v1",
  kind: "Pod",
  namespace: "default",
  name,
  uid: `uid-${name}`,
});

function record(message: string, more: Partial<RecordedEvent> = {}): void {
  recorder.record({ about: podReference("p"), type: "Normal", reason: "Test", message, ...more });
}

async function closeAndListEvents(): Promise<Event[]> {
  await recorder.close();
  return [...(await cluster.client.list(EVENTS, { namespace: "default" })).items];
}

const countsOf = (events: readonly Event[]): Record<string, number | undefined> =>
  Object.fromEntries(events.map(({ message = "", count }) => [message, count]));

describe("EventRecorder", () => {
  it("record() names Events so that they sort by time", async () => {
    const said = Array.from({ length: 20 }, (_, i) => ({ reason: `Reason${i}`, message: `${i}` }));
    for (const [i, { reason, message }] of said.entries()) {
      record(message, { reason });
      if (i % 5 === 0) clock.advance(1);
    }
    expect((await closeAndListEvents()).map(({ message }) => message)).toEqual(
      said.map(({ message }) => message),
    );
  });

  it("record() gives a combined Event the details of its latest message", async () => {
    for (let i = 0; i < 12; i++) {
      record(`${i}`, { details: { port: `${i}` } });
      await recorder.flush();
    }
    const ports = (await closeAndListEvents()).map((event) => eventDetailsOf(event).port);
    expect(ports).toEqual(["0", "1", "2", "3", "4", "5", "6", "7", "8", "11"]);
  });

  it("record() writes an Event with its source and involved object", async () => {
    record("hello");
    expect(await closeAndListEvents()).toMatchObject([
      {
        involvedObject: podReference("p"),
        type: "Normal",
        reason: "Test",
        message: "hello",
        count: 1,
        firstTimestamp: "2026-01-01T00:00:00Z",
        source: { component: "test", host: "node-1" },
        reportingComponent: "test",
        reportingInstance: "node-1",
      },
    ]);
  });

  it("record() increments the count for a repeated message, and keeps the first timestamp", async () => {
    record("again");
    clock.advance(5_000);
    record("again");
    record("again");
    record("other");
    const events = await closeAndListEvents();
    expect(countsOf(events)).toEqual({ again: 3, other: 1 });
    expect(events.find(({ message }) => message === "again")).toMatchObject({
      firstTimestamp: "2026-01-01T00:00:00Z",
      lastTimestamp: "2026-01-01T00:00:05Z",
    });
  });

  it("record() keeps separate Events per object, type and reason", async () => {
    record("same");
    record("same", { about: podReference("q") });
    record("same", { type: "Warning" });
    record("same", { reason: "Other" });
    expect((await closeAndListEvents()).map(({ count }) => count)).toEqual([1, 1, 1, 1]);
  });

  it("record() combines the tenth and later messages with the same reason", async () => {
    for (let i = 1; i <= 14; i++) record(`sentence ${i}`);
    const events = await closeAndListEvents();
    expect(events).toHaveLength(10);
    expect(events.find(({ count }) => count === 5)?.message).toBe(
      "(combined from similar events): sentence 14",
    );
  });

  it("record() stops combining messages after ten quiet minutes", async () => {
    for (let i = 1; i <= 10; i++) record(`sentence ${i}`);
    clock.advance(600_001);
    record("later");
    expect(countsOf(await closeAndListEvents())["later"]).toBe(1);
  });

  it("record() throttles an object to one write per five minutes after 25 events, but counts every event", async () => {
    for (let i = 1; i <= 40; i++) record("noise");
    record("calm", { about: podReference("q") });
    expect(countsOf(await closeAndListEvents())).toEqual({ noise: 25, calm: 1 });
    clock.advance(300_000);
    record("noise");
    record("noise");
    expect(countsOf(await closeAndListEvents())["noise"]).toBe(41);
  });

  it("record() writes an event with a rare reason while other reasons are throttled", async () => {
    const cause = { type: "Warning", reason: "PortConflict" } as const;
    record("port 80 is taken", cause);
    for (let i = 0; i < 40; i++) record("probe failed", { type: "Warning", reason: "Unhealthy" });
    clock.advance(60_000);
    record("port 80 is taken", cause);
    const told = (await closeAndListEvents()).find(({ reason }) => reason === "PortConflict");
    expect(told).toMatchObject({ count: 2, lastTimestamp: "2026-01-01T00:01:00Z" });
  });

  it("record() rotates through a crashing pod's Events, and updates two every five minutes", async () => {
    const routine = ["Pulled", "Created", "Started"];
    const warning = { type: "Warning", reason: "BackOff" } as const;
    const crash = (): void => {
      for (const reason of routine) record(reason, { reason });
      record("back-off", warning);
    };
    for (let i = 0; i < 30; i++) crash();
    let before = countsOf(await closeAndListEvents());
    const renewed: string[][] = [];
    for (let i = 0; i < 4; i++) {
      clock.advance(300_000);
      crash();
      const counts = countsOf(await closeAndListEvents());
      renewed.push(Object.keys(counts).filter((message) => counts[message] !== before[message]));
      before = counts;
    }
    expect(new Set(renewed.slice(0, 3).flat())).toEqual(new Set([...routine, "back-off"]));
    expect(renewed.map(({ length }) => length)).toEqual([2, 2, 2, 2]);
  });

  it("record() writes a new message even if the object is throttled", async () => {
    for (let i = 0; i < 30; i++) record("noise");
    record("stopping", { reason: "Killing" });
    expect(countsOf(await closeAndListEvents())["stopping"]).toBe(1);
  });

  it("record() dates an Event from the start of its state, and creates a new Event if the state recurs", async () => {
    const timesOf = (events: readonly Event[]) =>
      events.map(({ firstTimestamp, count }) => [firstTimestamp, count]);
    clock.advance(60_000);
    const sinceMs = clock.wallMs() - 30_000;
    record("back-off", { sinceMs });
    record("back-off", { sinceMs });
    expect(timesOf(await closeAndListEvents())).toEqual([["2026-01-01T00:00:30Z", 2]]);
    record("back-off", { sinceMs: clock.wallMs() });
    expect(timesOf(await closeAndListEvents())).toEqual([
      ["2026-01-01T00:00:30Z", 2],
      ["2026-01-01T00:01:00Z", 1],
    ]);
  });

  it("record() logs no error if the namespace is terminating", async () => {
    await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    record("Stopping container", { about: { ...podReference("p"), namespace: "going" } });
    expect(await closeAndListEvents()).toEqual([]);
    expect(logged).toEqual([]);
  });

  it("record() writes each waiting Event once, with its latest count", async () => {
    const [create, patch] = [vi.spyOn(cluster.client, "create"), vi.spyOn(cluster.client, "patch")];
    for (const name of ["a", "b", "c"])
      for (let i = 1; i <= 25; i++) record(`created pod ${i}`, { about: podReference(name) });
    const events = await closeAndListEvents();
    expect(events.filter(({ count }) => count === 16)).toHaveLength(3);
    expect([create.mock.calls.length, patch.mock.calls.length]).toEqual([30, 0]);
  });

  it("record() warns once of a full queue, and close() drops what still waits after two seconds", async () => {
    const create = vi.spyOn(cluster.client, "create");
    for (let i = 0; i < 10_011; i++) record("created", { about: podReference(`p${i}`) });
    const closed = recorder.close();
    clock.advance(2_000);
    await closed;
    expect(create).toHaveBeenCalledTimes(1);
    expect(logged).toMatchObject([
      { message: "event dropped: too many events are waiting to be written" },
      { message: "events dropped: the component is stopping", fields: { count: 10_000 } },
    ]);
  });

  it("record() recreates an expired Event", async () => {
    record("again");
    const [first] = await closeAndListEvents();
    if (!first) throw new Error("no event was written");
    await cluster.client.delete(EVENTS, keyOf(first));
    record("again");
    expect(countsOf(await closeAndListEvents())).toEqual({ again: 2 });
  });
});
