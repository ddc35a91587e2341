/** Responses in protobuf, which client-go prefers. */
import { once } from "node:events";
import { decodeProtobuf } from "@sagong/api/codec";
import { Reader } from "@sagong/rpc/message";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import {
  type Answer,
  type StreamingResponse,
  openServer,
  type ServerFixture,
  type Tree,
} from "./fixture.ts";
import { CONFIG_MAPS, configMap, pod, PODS } from "./objects.ts";

const PROTOBUF = "application/vnd.kubernetes.protobuf";
const FIRST = { accept: `${PROTOBUF},application/json` };
const ONLY = { accept: PROTOBUF };

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await server.send({ method: "POST", path: PODS, body: pod("p1") });
  await server.send({ method: "POST", path: PODS, body: pod("p2") });
});
afterAll(() => server.close());

const get = (path: string, headers: Record<string, string>): Promise<Answer> =>
  server.send({ path, headers });

function decodeAnswer({ headers, bytes }: Answer): Tree {
  expect(headers["content-type"]).toBe(PROTOBUF);
  return decodeProtobuf(server.cluster.schema, bytes).value;
}

describe("protobuf answers", () => {
  it.each([`${PODS}/p1`, PODS, `${PODS}?limit=1`, "/api/v1/namespaces", "/api/v1/nodes"])(
    "GET %s returns the same object as JSON",
    async (path) => {
      const json = (await get(path, {})).json();
      // Protobuf messages omit empty lists.
      const expected = Array.isArray(json["items"]) && json["items"].length === 0 ? {} : json;
      expect(decodeAnswer(await get(path, FIRST))).toMatchObject(expected);
    },
  );

  it("encode created and deleted objects", async () => {
    const body = configMap("new");
    const created = await server.send({ method: "POST", path: CONFIG_MAPS, body, headers: FIRST });
    expect(created.status).toBe(201);
    expect(decodeAnswer(created)).toMatchObject(body);
    const path = `${CONFIG_MAPS}/new`;
    const deleted = await server.send({ method: "DELETE", path, headers: FIRST });
    expect(decodeAnswer(deleted)).toMatchObject({ kind: "Status", status: "Success" });
  });

  it.each([FIRST, {}])(
    "encode a revision's data with the same bytes as Go: %j",
    async (headers) => {
      const revisions = "/apis/apps/v1/namespaces/default/controllerrevisions";
      const data = { spec: { command: "a && b <c>" } };
      const body = { metadata: { name: "web-1" }, revision: 1, data };
      await server.send({ method: "POST", path: revisions, body });
      const { bytes } = await get(`${revisions}/web-1`, headers);
      expect(Buffer.from(bytes).toString("latin1")).toContain(
        String.raw`{"spec":{"command":"a \u0026\u0026 b \u003cc\u003e"}}`,
      );
    },
  );

  it("encode errors, including those for unknown paths", async () => {
    const missing = await get(`${PODS}/none`, FIRST);
    expect(missing.status).toBe(404);
    expect(decodeAnswer(missing)).toMatchObject({ reason: "NotFound", details: { name: "none" } });
    expect(decodeAnswer(await get("/apis/none/v1/nothing", FIRST))).toMatchObject({ code: 404 });
  });

  it("can hold only metadata", async () => {
    const as = (kind: string) => ({ accept: `${PROTOBUF};as=${kind};g=meta.k8s.io;v=v1` });
    const one = decodeAnswer(await get(`${PODS}/p1`, as("PartialObjectMetadata")));
    expect(one).toMatchObject({ kind: "PartialObjectMetadata", metadata: { name: "p1" } });
    expect(one["spec"]).toBeUndefined();
    const all = decodeAnswer(await get(PODS, as("PartialObjectMetadataList")));
    expect(all["items"]).toMatchObject([
      { metadata: { name: "p1" } },
      { metadata: { name: "p2" } },
    ]);
  });

  it("are not available for Tables, so the server sends JSON or answers 406 before any write", async () => {
    const table = "as=Table;v=v1;g=meta.k8s.io";
    const both = await get(PODS, {
      accept: `${PROTOBUF};${table},application/json;${table}`,
    });
    expect(both.json()).toMatchObject({ kind: "Table" });
    const headers = { accept: `${PROTOBUF};${table}` };
    const body = configMap("never");
    const refused = await server.send({ method: "POST", path: CONFIG_MAPS, headers, body });
    expect(refused.status).toBe(406);
    expect((await get(`${CONFIG_MAPS}/never`, {})).status).toBe(404);
  });

  it("encode watches as length-prefixed frames", async () => {
    const path = `${PODS}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true`;
    const begun = await server.begin({ path, headers: ONLY });
    expect(begun.headers["content-type"]).toBe(`${PROTOBUF};stream=watch`);
    const events = readFramedEvents(begun);
    const seen: unknown[] = [];
    for (let i = 0; i < 3; i++) seen.push((await events.next()).value);
    const p1 = (await get(`${PODS}/p1`, {})).json();
    expect(seen).toMatchObject([
      { type: "ADDED", object: p1 },
      { type: "ADDED", object: { metadata: { name: "p2" } } },
      {
        type: "BOOKMARK",
        object: { kind: "Pod", metadata: { annotations: { "k8s.io/initial-events-end": "true" } } },
      },
    ]);
    begun.destroy();
  });

  it("encode metadata-only watches", async () => {
    const accept = `${PROTOBUF};as=PartialObjectMetadata;g=meta.k8s.io;v=v1`;
    const begun = await server.begin({ path: `${PODS}?watch=true`, headers: { accept } });
    const { value } = await readFramedEvents(begun).next();
    expect(value).toEqual({
      type: "ADDED",
      object: {
        kind: "PartialObjectMetadata",
        apiVersion: "meta.k8s.io/v1",
        metadata: (await get(`${PODS}/p1`, {})).json()["metadata"],
      },
    });
    begun.destroy();
  });

  it("report an expired watch in a frame", async () => {
    const path = "/api/v1/serviceaccounts?watch=true&resourceVersion=1";
    const begun = await server.begin({ path, headers: ONLY });
    const { value } = await readFramedEvents(begun).next();
    expect(value).toMatchObject({ type: "ERROR", object: { kind: "Status", code: 410 } });
    begun.destroy();
  });
});

describe("YAML", () => {
  it("is available for complete responses, but not for watches", async () => {
    const headers = { accept: "application/yaml" };
    const watch = await get(`${PODS}?watch=true`, headers);
    expect([watch.status, parse(watch.text)]).toMatchObject([
      406,
      {
        message: `only the following media types are accepted: application/json;stream=watch, ${PROTOBUF};stream=watch`,
      },
    ]);
    const list = await get(PODS, headers);
    expect(list.text).toMatch(/^kind: PodList\n[^]*\nitems:\n- metadata:\n/);
  });
});

interface FramedEvent {
  readonly type: string;
  readonly object: Tree;
}

/** Reads meta/v1 WatchEvents: each has a type, and an object in a RawExtension. */
async function* readFramedEvents({ body }: StreamingResponse): AsyncGenerator<FramedEvent> {
  let pending = Buffer.alloc(0);
  for await (const chunk of body) {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readUInt32BE(0)) {
      const end = 4 + pending.readUInt32BE(0);
      const reader = new Reader(pending.subarray(4, end));
      expect(reader.tag()).toBe(10);
      const type = reader.string();
      expect(reader.tag()).toBe(18);
      const raw = new Reader(reader.bytes());
      expect(raw.tag()).toBe(10);
      yield { type, object: decodeProtobuf(server.cluster.schema, raw.bytes()).value };
      pending = pending.subarray(end);
    }
  }
}

describe("large lists", () => {
  it("arrive complete with or without gzip, and stop when the client disconnects", async () => {
    const data = { large: "x".repeat(100_000) };
    for (let i = 0; i < 20; i++)
      await server.send({ method: "POST", path: CONFIG_MAPS, body: configMap(`l${i}`, { data }) });
    const plain = await get(CONFIG_MAPS, {});
    expect(plain.json()["items"]).toHaveLength(20);
    expect(plain.headers["content-length"]).toBeUndefined();
    const begun = await server.begin({ path: CONFIG_MAPS });
    const body = begun.body as unknown as NodeJS.ReadableStream; // A stream of node:http.
    await once(body, "readable");
    begun.destroy();
    expect((await get("/livez", {})).text).toBe("ok");
    for (;;) {
      // The metrics include this request itself.
      const { text } = await get("/metrics", {});
      if (text.includes('inflight_requests{request_kind="readOnly"} 1\n')) break;
    }
  });
});
