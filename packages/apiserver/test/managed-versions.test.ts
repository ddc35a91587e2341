/**
 * Managed fields of an object whose managers write in different versions. A webhook converts
 * between the versions.
 */
import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { realClock } from "@sagong/base/real";
import { serveCustomResources } from "@sagong/fixtures/custom-resources";
import { type WebhookServer, webhookServer } from "@sagong/fixtures/webhook-server";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";

const DEFINITION = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/routes.example.com";

interface Review {
  readonly request: {
    readonly uid: string;
    readonly desiredAPIVersion: string;
    readonly objects: readonly Tree[];
  };
}

let server: ServerFixture;
let hook: WebhookServer;
let isDown = false;
let stopServing: () => Promise<void>;

beforeAll(async () => {
  hook = await webhookServer((question) => {
    const { request, ...type } = question as Review; // Format of the webhook's request.
    const { uid, desiredAPIVersion, objects } = request;
    const result = isDown ? { status: "Failure", message: "down" } : { status: "Success" };
    const convertedObjects = objects.map((one) => convertVersion(one, desiredAPIVersion));
    return { ...type, response: { uid, result, convertedObjects } };
  });
  server = await openServer();
  stopServing = serveCustomResources(server.cluster, realClock());
  await createDefinition();
});
afterAll(async () => {
  await stopServing();
  await server.close();
  await hook.close();
});

async function createDefinition(): Promise<void> {
  const webhook = { clientConfig: hook.client, conversionReviewVersions: ["v1"] };
  const made = await server.send({
    method: "POST",
    path: DEFINITION.slice(0, DEFINITION.lastIndexOf("/")),
    body: {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "routes.example.com" },
      spec: {
        group: "example.com",
        scope: "Namespaced",
        names: { plural: "routes", kind: "Route" },
        conversion: { strategy: "Webhook", webhook },
        versions: [V1, V2],
      },
    },
  });
  expect(made.status).toBe(201);
  await vi.waitFor(async () => {
    for (const name of ["v1", "v2"]) expect((await get("none", name)).text).toContain("routes.ex");
  });
}

/** `host` and `size` of v1 are `target.host` and `replicas` in v2. `note` is the same in both. */
function version(name: string, storage: boolean): Tree {
  const [text, count] = [{ type: "string" }, { type: "integer" }];
  const target = { type: "object", properties: { host: text } };
  const own = name === "v1" ? { host: text, size: count } : { target, replicas: count };
  const spec = { type: "object", properties: { ...own, note: text } };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
  return { name, served: true, storage, schema };
}

const V1 = version("v1", true);
const V2 = version("v2", false);

function convertVersion(one: Tree, apiVersion: string): Tree {
  const { host, size, target, replicas, note } = (one["spec"] ?? {}) as Tree; // The schemas require objects.
  const spec =
    apiVersion === "example.com/v1"
      ? { host: (target as Tree | undefined)?.["host"], size: replicas, note }
      : { ...(host === undefined ? {} : { target: { host } }), replicas: size, note };
  return { ...one, apiVersion, spec };
}

const pathOf = (name: string, apiVersion: string): string =>
  `/apis/example.com/${apiVersion}/namespaces/default/routes/${name}`;

function get(name: string, apiVersion = "v1"): Promise<Answer> {
  return server.send({ path: pathOf(name, apiVersion) });
}

interface SentObject {
  readonly name: string;
  readonly version: "v1" | "v2";
  readonly spec: Tree;
}

/** Applies the spec as field manager `manager`. `query` contains additional URL parameters. */
function apply(
  manager: string,
  { name, version: one, spec }: SentObject,
  query = "",
): Promise<Answer> {
  return server.send({
    method: "PATCH",
    path: `${pathOf(name, one)}?fieldManager=${manager}${query}`,
    headers: { "content-type": "application/apply-patch+yaml" },
    body: JSON.stringify({ apiVersion: `example.com/${one}`, kind: "Route", spec }),
  });
}

function mergePatch(manager: string, { name, version: one, spec }: SentObject): Promise<Answer> {
  return server.send({
    method: "PATCH",
    path: `${pathOf(name, one)}?fieldManager=${manager}`,
    headers: { "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ spec }),
  });
}

/** The managed fields of the spec, by `manager version`. */
function ownersByManager(answer: Answer): Tree {
  const entries = (at(answer.json(), "metadata.managedFields") ?? []) as ManagedFieldsEntry[]; // The API defines this type.
  return Object.fromEntries(
    entries.map(({ manager, apiVersion = "", fieldsV1 }) => [
      `${manager} ${apiVersion.replace("example.com/", "")}`,
      at(fieldsV1 as Tree, "f:spec"),
    ]),
  );
}

it("a conflict across versions names the field as it appears in the owner's version", async () => {
  const name = "conflict";
  await apply("one", { name, version: "v1", spec: { host: "a", size: 1 } });
  const own = { name, version: "v2", spec: { target: { host: "a" }, replicas: 2 } } as const;
  const refused = await apply("two", own);
  expect(refused.status).toBe(409);
  expect(textAt(refused.json(), "message")).toBe(
    'Apply failed with 1 conflict: conflict with "one": .spec.size',
  );
  const forced = await apply("two", own, "&force=true");
  expect(forced.json()).toMatchObject({ apiVersion: "example.com/v2", spec: { replicas: 2 } });
  expect(ownersByManager(forced)).toEqual({
    "one v1": { "f:host": {} },
    "two v2": { "f:replicas": {}, "f:target": { "f:host": {} } },
  });
  expect((await get(name)).json()).toMatchObject({ spec: { host: "a", size: 2 } });
});

it("an omitted field is removed unless another manager owns it in another version", async () => {
  const name = "dropped";
  await apply("one", { name, version: "v1", spec: { host: "a", size: 1, note: "x" } });
  await apply("two", { name, version: "v2", spec: { target: { host: "a" } } });
  const dropped = await apply("one", { name, version: "v1", spec: { note: "x" } });
  expect(at(dropped.json(), "spec")).toEqual({ host: "a", note: "x" });
  expect(ownersByManager(dropped)).toEqual({
    "one v1": { "f:note": {} },
    "two v2": { "f:target": { "f:host": {} } },
  });
});

it("a manager that switches API versions gives up the fields that it applied in the old version", async () => {
  const name = "moved";
  await apply("one", { name, version: "v1", spec: { host: "a", size: 1, note: "x" } });
  const moved = await apply("one", { name, version: "v2", spec: { target: { host: "a" } } });
  expect(moved.status).toBe(200);
  expect(at(moved.json(), "spec")).toEqual({ target: { host: "a" } });
  expect(ownersByManager(moved)).toEqual({ "one v2": { "f:target": { "f:host": {} } } });
});

it("an update in another version takes over only the fields that it changes", async () => {
  const name = "updated";
  await apply("one", { name, version: "v1", spec: { host: "a", size: 1 } });
  const updated = await mergePatch("two", { name, version: "v2", spec: { replicas: 3 } });
  expect(ownersByManager(updated)).toEqual({
    "one v1": { "f:host": {} },
    "two v2": { "f:replicas": {} },
  });
  const removed = await mergePatch("three", { name, version: "v2", spec: { target: null } });
  expect(ownersByManager(removed)).toEqual({ "two v2": { "f:replicas": {} } });
});

it("an update succeeds even if the object cannot be compared in its other versions", async () => {
  const name = "unconverted";
  await apply("one", { name, version: "v1", spec: { host: "a" } });
  await apply("two", { name, version: "v2", spec: { replicas: 1 } });
  isDown = true;
  const updated = await mergePatch("three", { name, version: "v1", spec: { note: "x" } });
  const applied = await apply("one", { name, version: "v1", spec: { host: "b" } });
  isDown = false;
  expect(ownersByManager(updated)).toEqual({
    "one v1": { "f:host": {} },
    "three v1": { "f:note": {} },
    "two v2": { "f:replicas": {} },
  });
  expect(applied.status).toBe(500);
  expect(textAt(applied.json(), "message")).toContain("conversion webhook for example.com/v1");
});

it("field ownership in a version persists while the definition lists it, even if it is not served", async () => {
  const name = "retired";
  const change = async (versions: readonly Tree[], status: number): Promise<void> => {
    const headers = { "content-type": "application/merge-patch+json" };
    const body = JSON.stringify({ spec: { versions } });
    expect((await server.send({ method: "PATCH", path: DEFINITION, headers, body })).status).toBe(
      200,
    );
    await vi.waitFor(async () => expect((await get(name, "v2")).status).toBe(status));
  };
  await apply("one", { name, version: "v2", spec: { replicas: 1, note: "x" } });
  await apply("two", { name, version: "v2", spec: { target: { host: "a" } } });
  await change([V1, { ...V2, served: false }], 404);
  const later = await apply("one", { name, version: "v1", spec: { note: "x" } });
  expect(at(later.json(), "spec")).toEqual({ host: "a", note: "x" });
  expect(ownersByManager(later)).toEqual({
    "one v1": { "f:note": {} },
    "two v2": { "f:target": { "f:host": {} } },
  });
  const documents = await server.send({ path: "/openapi/v3" });
  expect(documents.text).not.toContain("example.com/v2");
  await change([V1], 404);
  let size = 0;
  await vi.waitFor(async () => {
    const updated = await mergePatch("three", { name, version: "v1", spec: { size: ++size } });
    expect(Object.keys(ownersByManager(updated))).not.toContain("two v2");
  });
});
