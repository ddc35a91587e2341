import { once } from "node:events";
import { request as httpsRequest } from "node:https";
import type { IncomingMessage } from "node:http";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  at,
  type LineStream,
  openServer,
  type ServerFixture,
  textAt,
  type Tree,
} from "./fixture.ts";
import { configMap } from "./objects.ts";

let server: ServerFixture;
let namespaces = 0;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

/** Creates a namespace for each test, so that its watches do not see objects of other tests. */
async function createTestCollection(): Promise<string> {
  const name = `watch-${++namespaces}`;
  await server.send({ method: "POST", path: "/api/v1/namespaces", body: { metadata: { name } } });
  return `/api/v1/namespaces/${name}/configmaps`;
}

async function create(path: string, name: string, labels: object = {}): Promise<Tree> {
  const body = configMap(name, { metadata: { name, labels } });
  const answer = await server.send({ method: "POST", path, body });
  expect(answer.status).toBe(201);
  return answer.json();
}

async function patchLabels(path: string, labels: object): Promise<Tree> {
  const headers = { "content-type": "application/merge-patch+json" };
  const body = JSON.stringify({ metadata: { labels } });
  return (await server.send({ method: "PATCH", path, headers, body })).json();
}

const remove = async (path: string): Promise<void> => {
  await server.send({ method: "DELETE", path });
};

async function versionOf(path: string): Promise<string> {
  return textAt((await server.send({ path })).json(), "metadata.resourceVersion");
}

function summarizeEvent(event: Tree | undefined): unknown[] {
  return [event?.["type"], at(event, "object.metadata.name")];
}

async function readEvents(lines: LineStream, count: number): Promise<unknown[][]> {
  const taken: unknown[][] = [];
  for (let i = 0; i < count; i++) taken.push(summarizeEvent(await lines.next()));
  return taken;
}

describe.each([1, 2] as const)("watches over HTTP/%d", (http) => {
  const open = (path: string, query: string, accept?: string): Promise<LineStream> =>
    server.open({
      path: `${path}?watch=true&${query}`,
      http,
      ...(accept === undefined ? {} : { headers: { accept } }),
    });

  it("deliver the existing objects, then every change in order", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const watch = await open(path, "");
    expect(watch.status).toBe(200);
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "a"]]);
    await create(path, "b");
    await patchLabels(`${path}/a`, { x: "1" });
    await remove(`${path}/b`);
    expect(await readEvents(watch, 2)).toEqual([
      ["ADDED", "b"],
      ["MODIFIED", "a"],
    ]);
    const deleted = await watch.next();
    expect(summarizeEvent(deleted)).toEqual(["DELETED", "b"]);
    expect(at(deleted, "object.data")).toEqual({ a: "1" });
    expect(at(deleted, "object.kind")).toBe("ConfigMap");
    watch.stop();
  });

  it("deliver each change after the requested version exactly once", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const version = await versionOf(path);
    await create(path, "b");
    await remove(`${path}/b`);
    const watch = await open(path, `resourceVersion=${version}`);
    expect(await readEvents(watch, 2)).toEqual([
      ["ADDED", "b"],
      ["DELETED", "b"],
    ]);
    await create(path, "c");
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "c"]]);
    watch.stop();
  });

  it("from version 0 begin with the existing objects", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const watch = await open(path, "resourceVersion=0");
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "a"]]);
    watch.stop();
  });

  it("with sendInitialEvents deliver existing objects, a bookmark and then changes", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    await create(path, "b");
    const query =
      "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    const watch = await open(path, query);
    expect(await readEvents(watch, 2)).toEqual([
      ["ADDED", "a"],
      ["ADDED", "b"],
    ]);
    const mark = await watch.next();
    expect(mark).toEqual({
      type: "BOOKMARK",
      object: {
        kind: "ConfigMap",
        apiVersion: "v1",
        metadata: {
          resourceVersion: expect.stringMatching(/^\d+$/) as unknown,
          annotations: { "k8s.io/initial-events-end": "true" },
        },
      },
    });
    // The bookmark's version is not older than any existing object.
    expect(Number(at(mark, "object.metadata.resourceVersion"))).toBeGreaterThanOrEqual(
      Number(await versionOf(`${path}/b`)),
    );
    await create(path, "c");
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "c"]]);
    watch.stop();
  });

  it("with sendInitialEvents=false start at the current version", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const watch = await open(path, "sendInitialEvents=false&resourceVersionMatch=NotOlderThan");
    await create(path, "b");
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "b"]]);
    watch.stop();
  });

  it("with a selector report objects that start or stop matching as ADDED or DELETED", async () => {
    const path = await createTestCollection();
    await create(path, "a", { color: "red" });
    const watch = await open(path, "labelSelector=color%3Dblue");
    const blue = await patchLabels(`${path}/a`, { color: "blue" });
    expect(await watch.next()).toMatchObject({ type: "ADDED", object: blue });
    const green = await patchLabels(`${path}/a`, { color: "green" });
    const going = await watch.next();
    // The event contains the last matching state, with the version at which the object stopped
    // matching.
    expect(going).toMatchObject({
      type: "DELETED",
      object: { metadata: { labels: { color: "blue" } } },
    });
    expect(at(going, "object.metadata.resourceVersion")).toBe(
      at(green, "metadata.resourceVersion"),
    );
    await patchLabels(`${path}/a`, { other: "1" });
    await patchLabels(`${path}/a`, { color: "blue" });
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "a"]]);
    watch.stop();
  });

  it("can select one object by its name or by a field selector", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const watch = await open(path, "fieldSelector=metadata.name%3Db");
    const single = await open(`${path}/b`, "");
    await create(path, "b");
    expect(await readEvents(watch, 1)).toEqual([["ADDED", "b"]]);
    expect(await readEvents(single, 1)).toEqual([["ADDED", "b"]]);
    watch.stop();
    single.stop();
  });

  it("work the same through the legacy watch path", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    await create(path, "b");
    const old = path.replace("/api/v1/", "/api/v1/watch/");
    const all = await server.open({ path: old, http });
    expect(await readEvents(all, 2)).toEqual([
      ["ADDED", "a"],
      ["ADDED", "b"],
    ]);
    const single = await server.open({ path: `${old}/b`, http });
    expect(await readEvents(single, 1)).toEqual([["ADDED", "b"]]);
    all.stop();
    single.stop();
    expect((await server.send({ method: "DELETE", path: old, http })).status).toBe(405);
  });

  it("deliver Tables on request", async () => {
    const path = await createTestCollection();
    const accept = "application/json;as=Table;v=v1;g=meta.k8s.io";
    const query =
      "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    const watch = await open(path, query, accept);
    const mark = await watch.next();
    expect(mark).toMatchObject({ type: "BOOKMARK", object: { kind: "Table" } });
    expect(at(mark, "object.rows.0.object.metadata.annotations")).toEqual({
      "k8s.io/initial-events-end": "true",
    });
    await create(path, "a");
    const event = await watch.next();
    expect(event).toMatchObject({ type: "ADDED", object: { kind: "Table" } });
    expect(at(event, "object.rows.0.cells.0")).toBe("a");
    // Only the first event contains the columns.
    expect(at(mark, "object.columnDefinitions.0.name")).toBe("Name");
    expect(at(event, "object.columnDefinitions")).toBeNull();
    watch.stop();
  });

  it("end at their timeout", async () => {
    const path = await createTestCollection();
    await create(path, "a");
    const watch = await open(path, "timeoutSeconds=1");
    const events = await watch.readRemaining();
    expect(events.map(summarizeEvent)).toEqual([["ADDED", "a"]]);
  });

  it("answer 200 with one ERROR event if the requested version has expired", async () => {
    const path = (await createTestCollection()).replace("configmaps", "serviceaccounts");
    const watch = await open(path, "resourceVersion=1");
    expect(watch.status).toBe(200);
    expect(await watch.readRemaining()).toEqual([
      {
        type: "ERROR",
        object: {
          kind: "Status",
          apiVersion: "v1",
          metadata: {},
          status: "Failure",
          message: expect.stringMatching(/^too old resource version: 1 \(\d+\)$/) as unknown,
          reason: "Expired",
          code: 410,
        },
      },
    ]);
  });

  it("wait if the requested version is in the future", async () => {
    const path = await createTestCollection();
    const created = await create(path, "a");
    const next = Number(textAt(created, "metadata.resourceVersion")) + 2;
    const watch = await open(path, `resourceVersion=${next}`);
    expect(watch.status).toBe(200);
    // The server's own writes may take versions in between.
    const later: string[][] = [];
    for (const name of ["b", "c", "d"]) {
      const version = Number(textAt(await create(path, name), "metadata.resourceVersion"));
      if (version > next) later.push(["ADDED", name]);
    }
    expect(await readEvents(watch, later.length)).toEqual(later);
    watch.stop();
  });

  it.each([
    [
      "sendInitialEvents=true",
      "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan",
    ],
    [
      "resourceVersionMatch=NotOlderThan",
      "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided",
    ],
    ["sendInitialEvents=true&resourceVersionMatch=Exact", 'Unsupported value: "Exact"'],
    ["timeoutSeconds=soon", "timeoutSeconds: Invalid value"],
    ["labelSelector=a%3D%3D%3D", "unable to parse requirement"],
    ["resourceVersion=x", "resourceVersion: Invalid value"],
  ])("%s is refused before the stream begins", async (query, message) => {
    const path = `/api/v1/namespaces/default/configmaps?watch=true&${query}`;
    const answer = await server.send({ path, http });
    expect(answer.status).toBeGreaterThanOrEqual(400);
    expect(textAt(answer.json(), "message")).toContain(message);
  });

  it("many watchers of one collection see the same order", async () => {
    const path = await createTestCollection();
    const watches = await Promise.all(Array.from({ length: 5 }, () => open(path, "")));
    const names = Array.from({ length: 20 }, (_, i) => `n${i}`);
    await Promise.all(names.map((name) => create(path, name)));
    const seen = await Promise.all(watches.map((watch) => readEvents(watch, names.length)));
    for (const one of seen) expect(one).toEqual(seen[0]);
    expect(seen[0]?.map(([, name]) => name).toSorted()).toEqual(names.toSorted());
    for (const watch of watches) watch.stop();
  });
});

/**
 * The timeout is long, because both watches must transfer 15 MB before the unread watch fills the
 * kernel's buffers.
 */
const LARGE_TIMEOUT_MS = 120_000;

describe("watches that are not read", () => {
  it(
    "are disconnected, and do not block other clients",
    async () => {
      const path = await createTestCollection();
      const outgoing = httpsRequest({
        host: "127.0.0.1",
        port: server.port,
        path: `${path}?watch=true&timeoutSeconds=1`,
        ...server.tls,
      });
      outgoing.end();
      const [incoming] = (await once(outgoing, "response")) as [IncomingMessage]; // Node emits the event with this type.
      incoming.pause();
      const reader = await server.open({ path: `${path}?watch=true` });
      const data = { large: "x".repeat(500_000) };
      for (let i = 0; i < 30; i++) {
        await server.send({ method: "POST", path, body: configMap(`large-${i}`, { data }) });
        expect(summarizeEvent(await reader.next())).toEqual(["ADDED", `large-${i}`]);
      }
      reader.stop();
      // The server closes the unread watch, so the number of long-running requests becomes 0.
      const metrics = async (): Promise<string> => (await server.send({ path: "/metrics" })).text;
      const none = expect.stringContaining("apiserver_longrunning_requests 0\n");
      await expect.poll(metrics, { timeout: LARGE_TIMEOUT_MS }).toEqual(none);
      outgoing.destroy();
    },
    LARGE_TIMEOUT_MS,
  );
});
