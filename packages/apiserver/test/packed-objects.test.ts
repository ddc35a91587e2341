/** A registry that packs its objects must answer like one that does not. */
import { randomUUID } from "node:crypto";
import { POD } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { Registry } from "../src/registry/registry.ts";
import { eventObject, type WatchQuery } from "../src/registry/watch-objects.ts";
import { JSON_MEDIA } from "../src/server/media/json-media.ts";
import { protobufMedia } from "../src/server/media/protobuf-media.ts";
import { ObjectEncoder } from "../src/server/object-encoder.ts";
import { CachedObject } from "../src/storage/cached-object.ts";
import { MemoryStorage } from "../src/storage/memory-storage.ts";

/** More than one page of the cache's first read. */
const POD_COUNT = 1_100;
const MAX_DECODED = 5;
const schema = loadSchema();
const storage = new MemoryStorage();
const packed = openRegistry(MAX_DECODED);
const plain = openRegistry(Infinity);
let versionBeforeChanges = "";

function openRegistry(maxDecoded: number): Registry {
  const surroundings = { clock: realClock(), random: seededRandom(1), logger: silentLogger };
  return new Registry({ ...surroundings, schema, storage, newUid: randomUUID, maxDecoded });
}

const pathOf = (i: number): string => `/pods/n${i % 2}/p${i}`;

function podOf(i: number, group: number) {
  const labels = { group: `g${group}` };
  return {
    ...(i % 10 === 0 ? { kind: "Pod", apiVersion: "v1" } : {}),
    spec: {
      nodeName: i === 501 ? "x\0y" : `node-${group}`,
      containers: [],
      activeDeadlineSeconds: 2n ** 60n + 1n,
    },
    metadata: { namespace: `n${i % 2}`, name: `p${i}`, labels, annotations: { a: "<사공>😀" } },
  };
}

beforeAll(async () => {
  for (let i = 0; i < POD_COUNT; i++) await storage.create(pathOf(i), podOf(i, i % 3));
  for (const registry of [packed, plain]) await registry.cacheOf(POD).list();
  versionBeforeChanges = String(await storage.currentVersion());
  for (let i = 0; i < 60; i++) {
    const version = (await storage.get(pathOf(i)))?.version ?? 0;
    if (i % 5 === 0) await storage.delete(pathOf(i), version);
    else await storage.update(pathOf(i), podOf(i, i % 4), version);
  }
  for (const registry of [packed, plain]) await registry.cacheOf(POD).catchUp();
});
afterAll(() => Promise.all([packed.close(), plain.close()]));

async function readEvents(registry: Registry, query: Omit<WatchQuery, "signal">) {
  for await (const events of registry.watch(POD, {
    ...query,
    signal: new AbortController().signal,
  }))
    return events.map((event) => [event.type, eventObject(POD, event)]);
  return [];
}

it("keeps a limited number of objects decoded", async () => {
  const { items } = await packed.listStored(POD, {});
  expect(new Set(items.map(({ object }) => object.metadata.name)).size).toBe(POD_COUNT - 12);
  expect(items.filter(({ decoded }) => decoded)).toHaveLength(MAX_DECODED);
});

it("selects objects without decoding them", async () => {
  const read = vi.spyOn(CachedObject.prototype, "readOnce");
  onTestFinished(() => read.mockRestore());
  const query = { namespace: "n0", labelSelector: "group", fieldSelector: "spec.nodeName=node-1" };
  await packed.listStored(POD, query);
  expect(read.mock.calls.length).toBeLessThanOrEqual(2 * MAX_DECODED);
});

it.each([
  { labelSelector: "group=g1" },
  { namespace: "n1", fieldSelector: "spec.nodeName=node-2" },
  { fieldSelector: "spec.nodeName!=x,metadata.name!=p7,spec.restartPolicy=Always" },
])("lists and watches the same objects for %j", async (query) => {
  const list = await plain.list(POD, query);
  expect(await packed.list(POD, query)).toEqual(list);
  expect([...(await packed.list(POD, { ...query, isLazy: true })).items]).toEqual(list.items);
  for (const resourceVersion of ["0", versionBeforeChanges]) {
    const watch = { ...query, resourceVersion };
    expect(await readEvents(packed, watch)).toEqual(await readEvents(plain, watch));
  }
});

it.each([
  { media: "json", as: undefined },
  { media: "json", as: "Table" },
  { media: "json", as: "PartialObjectMetadataList" },
  { media: "protobuf", as: undefined },
] as const)("sends the same bytes for %j", async (format) => {
  const encoder = new ObjectEncoder({
    kind: POD,
    accepted: { ...format, group: "meta.k8s.io", version: "v1" },
    media: format.media === "json" ? JSON_MEDIA : protobufMedia(schema),
    table: { includeObject: "Metadata", nowMs: () => 0 },
  });
  const encode = async (registry: Registry): Promise<string> => {
    const { items } = await registry.listStored(POD, { limit: 50 });
    return Buffer.concat([...encoder.list(items, {})]).toString("latin1");
  };
  expect(await encode(packed)).toBe(await encode(plain));
});
