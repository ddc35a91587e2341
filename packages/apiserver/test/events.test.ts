import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const CORE = "/api/v1/namespaces/default/events";
const GROUP = "/apis/events.k8s.io/v1/namespaces/default/events";
const POD = { kind: "Pod", namespace: "default", name: "web-1", uid: "1-2-3" };
const TIME = "2026-01-02T03:04:05.678900Z";

const create = (path: string, body: object): Promise<Answer> =>
  server.send({ method: "POST", path, body });

function event(name: string, more: object = {}): object {
  return {
    metadata: { name },
    eventTime: TIME,
    reportingController: "example.com/controller",
    reportingInstance: "controller-1",
    action: "Binding",
    reason: "Scheduled",
    regarding: POD,
    note: "assigned",
    type: "Normal",
    ...more,
  };
}

describe("events of both groups", () => {
  it("written through events.k8s.io can be read in the core format", async () => {
    const made = await create(GROUP, event("new"));
    expect(made.status).toBe(201);
    expect(made.json()).toMatchObject({
      kind: "Event",
      apiVersion: "events.k8s.io/v1",
      eventTime: TIME,
      regarding: POD,
      note: "assigned",
      reportingController: "example.com/controller",
    });
    const core = (await server.send({ path: `${CORE}/new` })).json();
    expect(core).toMatchObject({
      kind: "Event",
      apiVersion: "v1",
      eventTime: TIME,
      involvedObject: POD,
      message: "assigned",
      reportingComponent: "example.com/controller",
    });
    expect(core).not.toHaveProperty("regarding");
    expect(core["metadata"]).toEqual(made.json()["metadata"]);
  });

  it("have Go's empty values in JSON, and can be written back as they were read", async () => {
    const made = (await create(GROUP, event("empty"))).json();
    expect(made).toMatchObject({ deprecatedSource: {}, deprecatedLastTimestamp: null });
    const unset = { source: {}, firstTimestamp: null, lastTimestamp: null };
    const listed = await server.send({ path: `${CORE}?fieldSelector=metadata.name=empty` });
    expect(listed.json()).toMatchObject({ items: [unset] });
    expect((await server.send({ method: "PUT", path: `${GROUP}/empty`, body: made })).status).toBe(
      200,
    );
    await server.send({ method: "DELETE", path: `${GROUP}/empty` });
  });

  it("written through core can be read in the events.k8s.io format", async () => {
    const body = {
      metadata: { name: "old" },
      involvedObject: POD,
      reason: "Pulled",
      message: "pulled",
      source: { component: "kubelet", host: "node-1" },
      firstTimestamp: "2026-01-02T03:04:05Z",
      lastTimestamp: "2026-01-02T03:05:05Z",
      count: 3,
      type: "Normal",
    };
    expect((await create(CORE, body)).status).toBe(201);
    const read = (await server.send({ path: `${GROUP}/old` })).json();
    expect(read).toMatchObject({
      apiVersion: "events.k8s.io/v1",
      regarding: POD,
      note: "pulled",
      deprecatedSource: { component: "kubelet", host: "node-1" },
      deprecatedFirstTimestamp: "2026-01-02T03:04:05Z",
      deprecatedLastTimestamp: "2026-01-02T03:05:05Z",
      deprecatedCount: 3,
    });
    expect(read).not.toHaveProperty("involvedObject");
  });

  it("can be listed, filtered and displayed the same way in either API group", async () => {
    await create(GROUP, event("other", { regarding: { ...POD, name: "web-2" } }));
    const names = async (path: string): Promise<unknown[]> =>
      ((await server.send({ path })).json()["items"] as Tree[]).map((item) =>
        at(item, "metadata.name"),
      );
    const old = "involvedObject.name%3Dweb-2%2CinvolvedObject.kind%3DPod";
    expect(await names(`${CORE}?fieldSelector=${old}`)).toEqual(["other"]);
    expect(await names(`${GROUP}?fieldSelector=regarding.name%3Dweb-2`)).toEqual(["other"]);
    const reporter = "example.com%2Fcontroller";
    expect(await names(`${GROUP}?fieldSelector=reportingController%3D${reporter}`)).toEqual([
      "new",
      "other",
    ]);
    expect(await names(`${CORE}?fieldSelector=source%3D${reporter}`)).toEqual(["new", "other"]);
    expect(await names(`${CORE}?fieldSelector=source%3Dkubelet`)).toEqual(["old"]);
    const headers = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
    const cells = async (path: string): Promise<unknown> =>
      at((await server.send({ path, headers })).json(), "rows.0.cells");
    const shown = (await cells(`${GROUP}/other`)) as string[];
    expect(shown.slice(1, 4)).toEqual(["Normal", "Scheduled", "pod/web-2"]);
    expect(await cells(`${CORE}/other`)).toEqual(shown);
  });

  it("a watch in one API group sees events written through the other group", async () => {
    const core = await server.open({ path: `${CORE}?watch=true&fieldSelector=reason%3DWatched` });
    const group = await server.open({ path: `${GROUP}?watch=true&fieldSelector=reason%3DWatched` });
    await create(GROUP, event("watched", { reason: "Watched" }));
    expect(at(await core.next(), "object.involvedObject.name")).toBe("web-1");
    expect(at(await group.next(), "object.regarding.name")).toBe("web-1");
    core.stop();
    group.stop();
  });

  it("a patch can extend a series, but not change other fields", async () => {
    await create(GROUP, event("series"));
    const path = `${GROUP}/series`;
    const headers = { "content-type": "application/strategic-merge-patch+json" };
    const series = { count: 2, lastObservedTime: "2026-01-02T03:05:05.000000Z" };
    const patched = await server.send({
      method: "PATCH",
      path,
      headers,
      body: JSON.stringify({ series }),
    });
    expect(patched.json()).toMatchObject({ series });
    const changed = await server.send({
      method: "PATCH",
      path,
      headers,
      body: JSON.stringify({ note: "changed" }),
    });
    expect(changed.json()).toMatchObject({
      code: 422,
      message:
        'Event.events.k8s.io "series" is invalid: message: Invalid value: "changed": field is immutable',
    });
  });

  it("clients can patch, replace and delete events through the core API", async () => {
    const old = {
      involvedObject: POD,
      reason: "Pulled",
      type: "Normal",
      source: { component: "me" },
    };
    const made = await Promise.all(
      ["old-1", "old-2"].map((name) =>
        create(CORE, { metadata: { name, labels: { set: "old" } }, message: "first", ...old }),
      ),
    );
    expect(made.map(({ status }) => status)).toEqual([201, 201]);
    const path = `${CORE}/old-1`;
    const headers = { "content-type": "application/strategic-merge-patch+json" };
    const body = JSON.stringify({ message: "second" });
    const patched = await server.send({ method: "PATCH", path, headers, body });
    expect([patched.status, patched.json()]).toMatchObject([200, { message: "second", ...old }]);
    const series = { count: 100, lastObservedTime: "2026-01-02T03:05:05.000000Z" };
    const next = { ...patched.json(), message: "third", series };
    const replaced = await server.send({ method: "PUT", path, body: next });
    expect([replaced.status, replaced.json()]).toMatchObject([200, { message: "third", series }]);
    const all = "/api/v1/events?labelSelector=set%3Dold";
    const names = async (): Promise<unknown[]> =>
      ((await server.send({ path: all })).json()["items"] as Tree[]).map((one) =>
        textAt(one, "metadata.name"),
      );
    expect(await names()).toEqual(["old-1", "old-2"]);
    expect((await server.send({ method: "DELETE", path })).status).toBe(200);
    expect(await names()).toEqual(["old-2"]);
    const rest = `${CORE}?labelSelector=set%3Dold`;
    expect((await server.send({ method: "DELETE", path: rest })).status).toBe(200);
    expect(await names()).toEqual([]);
  });

  it("events.k8s.io requires more fields than the core API, and names the missing fields", async () => {
    const bad = await create(GROUP, {
      metadata: { name: "bad" },
      regarding: POD,
      deprecatedCount: 1,
    });
    const causes = at(bad.json(), "details.causes") as Tree[];
    expect(causes.map(({ field, message }) => `${String(field)}: ${String(message)}`)).toEqual([
      "eventTime: Required value",
      'type: Invalid value: "": has invalid value: ',
      'count: Invalid value: "": needs to be unset',
    ]);
    const incomplete = await create(GROUP, event("incomplete", { action: "", reason: "" }));
    expect(textAt(incomplete.json(), "message")).toBe(
      'Event.events.k8s.io "incomplete" is invalid: [action: Required value, reason: Required value]',
    );
    const elsewhere = await create(CORE, {
      metadata: { name: "elsewhere" },
      involvedObject: { ...POD, namespace: "other" },
    });
    expect(textAt(elsewhere.json(), "message")).toBe(
      'Event "elsewhere" is invalid: involvedObject.namespace: Invalid value: "other": does not match event.namespace',
    );
  });

  it("a field that exists in only one format is unknown in the other format", async () => {
    const path = `${GROUP}?fieldValidation=Strict`;
    const answer = await create(path, event("strict", { message: "core's name" }));
    expect(textAt(answer.json(), "message")).toContain('unknown field "message"');
  });
});
