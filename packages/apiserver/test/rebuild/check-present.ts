/** Compares lists, gets and watches, which the watch cache serves, with the timeline. */
import { randomBelow } from "@sagong/base";
import { expect } from "vitest";
import { type Answer, at, textAt, type Tree } from "../fixture.ts";
import type { TestServer } from "./control-plane.ts";
import { collectionPath, objectPath, pick, storeKey, targetOf } from "./resources.ts";
import type { TestResource } from "./resources.ts";
import type { TestRun } from "./run.ts";
import { type State, stateAt, type Timeline, type ObjectVersion } from "./timeline.ts";

/** One resource, as one server serves it. */
export interface ResourceView extends TestRun {
  readonly server: TestServer;
  readonly resource: TestResource;
}

export async function checkPresent(view: ResourceView): Promise<void> {
  const { server, resource, timeline, random, cachedSince } = view;
  const { revision } = timeline;
  const path = collectionPath(resource);
  const now = stateAt(timeline, revision);
  // The first list may come from the store. The second one comes from the cache.
  expectList(view, await get(view, path), now);
  const fromCache = `?resourceVersion=${revision}&resourceVersionMatch=NotOlderThan`;
  const cached = await get(view, `${path}${fromCache}`);
  expectList(view, cached, now);
  const starts = cachedSince.get(server) ?? new Map<string, number>();
  cachedSince.set(server, starts);
  if (!starts.has(resource.plural)) starts.set(resource.plural, revisionOf(cached.json()));
  const key = pickKey(view);
  if (key) expectGet(view, await get(view, objectPath(targetOf(resource, key))), { key, revision });
  await checkPages(view, pickRevision(view));
  await checkWatch(view, pickRevision(view), randomBelow(random, 2) === 0);
}

/**
 * Picks a revision at or next to a change of the resource, a history recording or a compaction.
 * Recent revisions are more likely.
 */
export function pickRevision({ timeline, resource, random }: ResourceView): number {
  const own = timeline.changes.filter(({ key }) => key.startsWith(resource.prefix));
  const limits = [timeline.compacted, timeline.since?.revision ?? 0, timeline.revision];
  const revisions = [...own, ...own.slice(-3), ...timeline.turns].map(({ revision }) => revision);
  const revision = pick(random, [...revisions, ...limits]) - pick(random, [0, 0, 1]);
  return Math.max(1, revision);
}

/** The key of an object that exists or once existed. */
export function pickKey({ timeline, resource, random }: ResourceView): string | undefined {
  const own = timeline.changes.filter(({ key }) => key.startsWith(resource.prefix));
  return own.length > 0 ? pick(random, own).key : undefined;
}

export async function get({ server, log }: ResourceView, path: string): Promise<Answer> {
  const answer = await server.http.send({ path });
  log.push(`  check ${server.name}: ${path}: ${answer.status === 200 ? 200 : answer.text}`);
  return answer;
}

export function expectGet(
  { timeline }: ResourceView,
  answer: Answer,
  { key, revision }: { readonly key: string; readonly revision: number },
): void {
  const version = stateAt(timeline, revision).get(key);
  expect(answer.status).toBe(version ? 200 : 404);
  if (version) expectObject(timeline, key, version, answer.json());
}

export function expectList(view: ResourceView, answer: Answer, state: State): void {
  expect(answer.status).toBe(200);
  expectItems(view, itemsOf(answer), state);
}

/**
 * Checks that an object equals the stored object, and every earlier answer with the same version.
 */
export function expectObject(
  { served }: Timeline,
  key: string,
  { revision, object }: ObjectVersion,
  // Items of lists have no kind.
  { kind: _kind, apiVersion: _apiVersion, ...actual }: Tree,
): void {
  const { managedFields: _managedFields, labels, ...metadata } = object.metadata;
  expect(actual["metadata"]).toMatchObject({ ...metadata, resourceVersion: String(revision) });
  expect(at(actual, "metadata.labels")).toMatchObject(labels ?? {});
  const name = `${key} ${revision}`;
  if (!served.has(name)) served.set(name, actual);
  expect(actual).toEqual(served.get(name));
}

function expectItems(view: ResourceView, items: readonly Tree[], state: State): void {
  const expected = [...state]
    .filter(([key]) => key.startsWith(view.resource.prefix))
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  expect(items.map((item) => keyOf(view, item))).toEqual(expected.map(([key]) => key));
  for (const [index, [key, version]] of expected.entries())
    expectObject(view.timeline, key, version, items[index] ?? {});
}

async function checkPages(view: ResourceView, revision: number): Promise<void> {
  const path = `${collectionPath(view.resource)}?limit=2`;
  let page = await get(view, `${path}&resourceVersion=${revision}&resourceVersionMatch=Exact`);
  expect(page.status).toBe(revision < view.timeline.compacted ? 410 : 200);
  if (page.status === 410) return;
  const items = itemsOf(page);
  while (at(page.json(), "metadata.continue")) {
    const token = encodeURIComponent(textAt(page.json(), "metadata.continue"));
    page = await get(view, `${path}&continue=${token}`);
    items.push(...itemsOf(page));
  }
  expectItems(view, items, stateAt(view.timeline, revision));
}

/**
 * A client that had the state at `from` must pass through each later state. If several objects
 * changed at `from`, the client may have seen only the first of these events, so it must get them
 * all.
 */
async function checkWatch(view: ResourceView, from: number, isSelected: boolean): Promise<void> {
  const { timeline, resource, server, cachedSince } = view;
  const events = await readWatch(view, from, isSelected);
  const listed = cachedSince.get(server)?.get(resource.plural) ?? 0;
  if (!events) return expect(from).toBeLessThan(listed);
  const selectedAt = (revision: number): State =>
    new Map(
      [...stateAt(timeline, revision)].filter(
        ([, { object }]) => !isSelected || object.metadata.labels?.["on"] === "yes",
      ),
    );
  const own = timeline.changes.filter(({ key }) => key.startsWith(resource.prefix));
  const isShared = own.filter(({ revision }) => revision === from).length > 1;
  const versions = events.map(({ object }) => revisionOf(object));
  expect(versions).toEqual(versions.toSorted((a, b) => a - b));
  // A cache has no events for the revision at which it listed the objects.
  const after = (isShared && from > listed) || versions[0] === from ? from - 1 : from;
  const known = new Map<string, Tree | undefined>();
  for (const key of selectedAt(after).keys()) known.set(key, undefined);
  const changed = own.map(({ revision }) => revision).filter((revision) => revision > after);
  for (const revision of [...new Set([...changed, ...versions])].toSorted((a, b) => a - b)) {
    expect(revision).toBeGreaterThan(after);
    for (const { type, object } of events.filter((one) => revisionOf(one.object) === revision)) {
      const key = keyOf(view, object);
      expect(known.has(key), `${key} exists before ${type} at ${revision}`).toBe(type !== "ADDED");
      if (type === "DELETED") known.delete(key);
      else known.set(key, object);
    }
    const state = selectedAt(revision);
    for (const key of new Set([...known.keys(), ...state.keys()])) {
      if (!key.startsWith(resource.prefix)) continue;
      const version = state.get(key);
      expect(known.has(key), `${key} exists at ${revision}`).toBe(version !== undefined);
      if (version?.revision === revision)
        expectObject(timeline, key, version, known.get(key) ?? {});
    }
  }
}

interface WatchEvent {
  readonly type: string;
  readonly object: Tree;
}

/** The events up to the present. Undefined if the version is too old. */
async function readWatch(
  { server, resource, timeline, log }: ResourceView,
  from: number,
  isSelected: boolean,
): Promise<readonly WatchEvent[] | undefined> {
  const query = `watch=1&allowWatchBookmarks=true&resourceVersion=${from}`;
  const path = `${collectionPath(resource)}?${query}${isSelected ? "&labelSelector=on=yes" : ""}`;
  log.push(`  check ${server.name}: ${path}`);
  const lines = await server.http.open({ path, http: 2 });
  const events: WatchEvent[] = [];
  try {
    for (let line = await lines.next(); line; line = await lines.next()) {
      const event = { type: textAt(line, "type"), object: line["object"] as Tree }; // Each event has one.
      if (event.type === "ERROR" && event.object["code"] === 410) return undefined;
      if (event.type !== "BOOKMARK") events.push(event);
      else if (revisionOf(event.object) >= timeline.revision) return events;
    }
    throw new Error(`The watch ended without a bookmark: ${JSON.stringify(events)}`);
  } finally {
    lines.stop();
  }
}

function itemsOf(answer: Answer): Tree[] {
  return answer.json()["items"] as Tree[]; // Each list has them.
}

function revisionOf(object: Tree): number {
  return Number(at(object, "metadata.resourceVersion"));
}

function keyOf({ resource }: ResourceView, object: Tree): string {
  const namespace = at(object, "metadata.namespace") as string | undefined; // The namespace is a string if it exists.
  return storeKey({ resource, namespace, name: textAt(object, "metadata.name") });
}
