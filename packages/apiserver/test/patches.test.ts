import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, type Tree } from "./fixture.ts";
import { CONFIG_MAPS, configMap, DEPLOYMENTS, deployment } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const create = (path: string, body: unknown): Promise<Answer> =>
  server.send({ method: "POST", path, body });
const get = (path: string): Promise<Answer> => server.send({ path });

async function patch(path: string, type: string, body: unknown): Promise<Answer> {
  const headers = { "content-type": `application/${type}+json` };
  return server.send({ method: "PATCH", path, headers, body: JSON.stringify(body) });
}

describe("patch", () => {
  it("JSON patch: applies operations in order, including test", async () => {
    await create(CONFIG_MAPS, configMap("json"));
    const path = `${CONFIG_MAPS}/json`;
    const done = await patch(path, "json-patch", [
      { op: "test", path: "/data/a", value: "1" },
      { op: "add", path: "/data/b", value: "2" },
      { op: "move", from: "/data/a", path: "/data/c" },
    ]);
    expect(at(done.json(), "data")).toEqual({ b: "2", c: "1" });
    const failed = await patch(path, "json-patch", [{ op: "test", path: "/data/b", value: "3" }]);
    expect(failed.json()).toMatchObject({ code: 422, reason: "Invalid" });
    const many = Array.from({ length: 10_001 }, () => ({
      op: "test",
      path: "/data/b",
      value: "2",
    }));
    expect((await patch(path, "json-patch", many)).json()).toMatchObject({
      code: 413,
      message: "The allowed maximum operations in a JSON patch is 10000, got 10001",
    });
  });

  it("merge patch: null removes a field, and lists are replaced", async () => {
    await create(DEPLOYMENTS, deployment("merge", { replicas: 3 }));
    const path = `${DEPLOYMENTS}/merge`;
    const done = await patch(path, "merge-patch", {
      metadata: { labels: { a: "b" } },
      spec: {
        replicas: null,
        template: { spec: { containers: [{ name: "other", image: "x" }] } },
      },
    });
    expect(at(done.json(), "metadata.labels")).toEqual({ a: "b" });
    expect(at(done.json(), "spec.replicas")).toBe(1);
    expect(
      (at(done.json(), "spec.template.spec.containers") as Tree[]).map(({ name }) => name),
    ).toEqual(["other"]);
  });

  it("strategic merge patch: lists are merged by key, in the requested order", async () => {
    await create(DEPLOYMENTS, deployment("smp"));
    const path = `${DEPLOYMENTS}/smp`;
    const done = await patch(path, "strategic-merge-patch", {
      spec: {
        template: {
          spec: {
            "$setElementOrder/containers": [{ name: "side" }, { name: "main" }],
            containers: [
              { name: "side", image: "busybox" },
              { name: "main", image: "nginx:2" },
            ],
          },
        },
      },
    });
    const containers = at(done.json(), "spec.template.spec.containers") as Tree[];
    expect(containers.map(({ name, image }) => [name, image])).toEqual([
      ["side", "busybox"],
      ["main", "nginx:2"],
    ]);
    const removed = await patch(path, "strategic-merge-patch", {
      spec: { template: { spec: { containers: [{ name: "side", $patch: "delete" }] } } },
    });
    expect(at(removed.json(), "spec.template.spec.containers.length")).toBe(1);
  });

  it("strategic merge patch: uses the kind from the URL, not from the body", async () => {
    await create(DEPLOYMENTS, deployment("kind"));
    const scale = { apiVersion: "apps/v1", kind: "Deployment", spec: { replicas: 2 } };
    const path = `${DEPLOYMENTS}/kind/scale`;
    expect((await patch(path, "strategic-merge-patch", scale)).json()).toMatchObject({
      kind: "Scale",
      spec: { replicas: 2 },
    });
    expect((await patch(path, "merge-patch", scale)).status).toBe(400);
  });

  it.each(["", "/scale", "/status"])(
    "rejects a name or namespace that differs from the URL: %s",
    async (part) => {
      const name = `place${part.replace("/", "-")}`;
      await create(DEPLOYMENTS, deployment(name));
      const url = `${DEPLOYMENTS}/${name}${part}`;
      expect(
        (await patch(url, "merge-patch", { metadata: { name: "other" } })).json(),
      ).toMatchObject({
        code: 400,
        message: `the name of the object (other) does not match the name on the URL (${name})`,
      });
      const moved = await patch(url, "merge-patch", { metadata: { namespace: "other" } });
      expect(moved.json()).toMatchObject({
        code: 400,
        message:
          "the namespace of the provided object does not match the namespace sent on the request",
      });
    },
  );

  it("a resourceVersion in the patch must be the current one", async () => {
    await create(CONFIG_MAPS, configMap("pv"));
    const old = { metadata: { resourceVersion: "1" }, data: { b: "2" } };
    expect((await patch(`${CONFIG_MAPS}/pv`, "merge-patch", old)).status).toBe(409);
  });

  it("concurrent patches of different fields all succeed", async () => {
    await create(CONFIG_MAPS, configMap("many"));
    const path = `${CONFIG_MAPS}/many`;
    const fields = Array.from({ length: 15 }, (_, i) => `f${i}`);
    const answers = await Promise.all(
      fields.map((field) => patch(path, "merge-patch", { data: { [field]: "x" } })),
    );
    expect(answers.map(({ status }) => status)).toEqual(fields.map(() => 200));
    expect(Object.keys(at((await get(path)).json(), "data") as Tree).toSorted()).toEqual(
      ["a", ...fields].toSorted(),
    );
  });

  it("cannot rename or move an object, or change server-managed fields", async () => {
    const made = (await create(CONFIG_MAPS, configMap("fixed"))).json();
    const path = `${CONFIG_MAPS}/fixed`;
    const renamed = await patch(path, "merge-patch", { metadata: { name: "other" } });
    expect(renamed.status).toBeGreaterThanOrEqual(400);
    const touched = await patch(path, "merge-patch", {
      metadata: { creationTimestamp: "2001-01-01T00:00:00Z", generation: 9 },
    });
    expect(at(touched.json(), "metadata.creationTimestamp")).toBe(
      at(made, "metadata.creationTimestamp"),
    );
  });

  it("GET, PUT and PATCH on the scale subresource act on the parent object", async () => {
    await create(DEPLOYMENTS, deployment("scaled", { replicas: 2 }));
    const path = `${DEPLOYMENTS}/scaled/scale`;
    expect((await get(path)).json()).toMatchObject({
      kind: "Scale",
      apiVersion: "autoscaling/v1",
      metadata: { name: "scaled" },
      spec: { replicas: 2 },
      status: { selector: "app=scaled" },
    });
    const patched = await patch(path, "merge-patch", { spec: { replicas: 3 } });
    expect(at(patched.json(), "spec.replicas")).toBe(3);
    const put = { ...(await get(path)).json(), spec: { replicas: 4 } };
    expect((await server.send({ method: "PUT", path, body: put })).status).toBe(200);
    expect(at((await get(`${DEPLOYMENTS}/scaled`)).json(), "spec.replicas")).toBe(4);
    const negative = await patch(path, "merge-patch", { spec: { replicas: -1 } });
    expect(negative.json()).toMatchObject({ code: 422, reason: "Invalid" });
  });
});
