import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt } from "./fixture.ts";
import { CONFIG_MAPS, configMap } from "./objects.ts";

const NAMESPACES = "/api/v1/namespaces";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
  server.send({ method, path, body });

const namespace = (name: string): object => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name },
});

describe("a namespace", () => {
  it("still waits for its contents on deletion after it was replaced from its manifest", async () => {
    await send("POST", NAMESPACES, namespace("full"));
    await send("POST", `${NAMESPACES}/full/configmaps`, configMap("kept"));
    const replaced = await send("PUT", `${NAMESPACES}/full`, namespace("full"));
    expect(at(replaced.json(), "spec.finalizers")).toEqual(["kubernetes"]);
    const deleted = (await send("DELETE", `${NAMESPACES}/full`)).json();
    expect(at(deleted, "status.phase")).toBe("Terminating");
    expect((await send("GET", `${NAMESPACES}/full`)).status).toBe(200);
    // This is how the controller removes the finalizer after it has deleted the contents.
    await send("PUT", `${NAMESPACES}/full/finalize`, { ...namespace("full"), spec: {} });
    expect((await send("GET", `${NAMESPACES}/full`)).status).toBe(404);
  });

  it("rejects all new objects, including events, while it is terminating", async () => {
    await send("POST", NAMESPACES, namespace("going"));
    await send("DELETE", `${NAMESPACES}/going`);
    const event = { metadata: { name: "late" }, involvedObject: { namespace: "going" } };
    const refused = await send("POST", `${NAMESPACES}/going/events`, event);
    expect(refused.json()).toMatchObject({
      code: 403,
      details: { causes: [{ reason: "NamespaceTerminating" }] },
    });
  });

  it("has its name as a label, even if the name was generated", async () => {
    const body = { metadata: { generateName: "made-" } };
    const made = (await send("POST", NAMESPACES, body)).json();
    const name = textAt(made, "metadata.name");
    expect(name).toMatch(/^made-.{5}$/);
    expect(at(made, "metadata.labels")).toEqual({ "kubernetes.io/metadata.name": name });
  });
});

describe("creating an object by PUT", () => {
  it.each([
    ["/api/v1/namespaces/default/services", { spec: { ports: [{ port: 80 }] } }],
    ["/api/v1/namespaces/default/endpoints", {}],
    ["/apis/coordination.k8s.io/v1/namespaces/default/leases", {}],
    [
      "/api/v1/namespaces/default/events",
      { involvedObject: { kind: "Pod", name: "p", namespace: "default" } },
    ],
  ])("works for %s", async (path, more) => {
    const made = await send("PUT", `${path}/new`, { metadata: { name: "new" }, ...more });
    expect(made.status).toBe(201);
    expect((await send("GET", `${path}/new`)).status).toBe(200);
  });

  it("fails for kinds that can be created only by POST", async () => {
    expect((await send("PUT", `${CONFIG_MAPS}/new`, configMap("new"))).status).toBe(404);
  });
});

it("replacing a lease requires a resourceVersion", async () => {
  const path = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
  const lease = { metadata: { name: "mine" } };
  const made = (await send("POST", path, lease)).json();
  const refused = await send("PUT", `${path}/mine`, lease);
  expect(refused.json()).toMatchObject({
    code: 422,
    message:
      'leases.coordination.k8s.io "mine" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update',
  });
  const zero = { metadata: { name: "mine", resourceVersion: "0" } };
  expect((await send("PUT", `${path}/mine`, zero)).json()).toEqual(refused.json());
  expect((await send("PUT", `${path}/mine`, made)).status).toBe(200);
});
