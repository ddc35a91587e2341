import { realClock } from "@sagong/base/real";
import { serveCustomResources } from "@sagong/fixtures/custom-resources";
import { webhookServer } from "@sagong/fixtures/webhook-server";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";

const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

let server: ServerFixture;
let stopServing: () => Promise<void>;

beforeAll(async () => {
  server = await openServer();
  stopServing = serveCustomResources(server.cluster, realClock());
});
afterAll(async () => {
  await stopServing();
  await server.close();
});

const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
  server.send({ method, path, body });

function patch(path: string, body: unknown, type = "merge-patch+json"): Promise<Answer> {
  const headers = { "content-type": `application/${type}` };
  return server.send({ method: "PATCH", path, headers, body: JSON.stringify(body) });
}

const SCHEMA = {
  type: "object",
  properties: {
    spec: {
      type: "object",
      required: ["image"],
      properties: {
        image: { type: "string", description: "What runs." },
        replicas: { type: "integer", default: 1 },
        port: { "x-kubernetes-int-or-string": true },
        tags: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "set" },
        hosts: {
          type: "array",
          "x-kubernetes-list-type": "map",
          "x-kubernetes-list-map-keys": ["name"],
          items: {
            type: "object",
            required: ["name"],
            properties: { name: { type: "string" }, path: { type: "string" } },
          },
        },
        limits: {
          type: "object",
          nullable: true,
          required: ["a", "b"],
          properties: { a: { type: "string" }, b: { type: "string" } },
        },
        zones: {
          type: "array",
          nullable: true,
          items: { type: "string" },
          "x-kubernetes-list-type": "set",
        },
        free: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
      },
    },
    status: {
      type: "object",
      properties: { replicas: { type: "integer" }, selector: { type: "string" } },
    },
  },
};

const VERSION = {
  name: "v1",
  served: true,
  storage: true,
  schema: { openAPIV3Schema: SCHEMA },
  subresources: {
    status: {},
    scale: {
      specReplicasPath: ".spec.replicas",
      statusReplicasPath: ".status.replicas",
      labelSelectorPath: ".status.selector",
    },
  },
  additionalPrinterColumns: [
    { name: "Image", type: "string", jsonPath: ".spec.image" },
    { name: "Ready", type: "integer", jsonPath: ".status.replicas" },
  ],
  selectableFields: [{ jsonPath: ".spec.image" }],
};

function definition(plural: string, kind: string, more: Tree = {}, versions: unknown = [VERSION]) {
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural, kind, shortNames: [plural.slice(0, 2)], categories: ["all"] },
      versions,
      ...more,
    },
  };
}

/** Waits until the definition has a condition of this type, and returns it. */
async function waitForCondition(plural: string, type: string): Promise<Tree> {
  return vi.waitFor(async () => {
    const found = (await send("GET", `${DEFINITIONS}/${plural}.example.com`)).json();
    const all = at(found, "status.conditions") as readonly Tree[]; // Format of the status.
    const one = all.find((known) => known["type"] === type);
    if (!one) throw new Error(`there is no condition ${type}`);
    return one;
  });
}

async function createDefinition(plural: string, kind: string, more?: Tree, versions?: unknown) {
  const made = await send("POST", DEFINITIONS, definition(plural, kind, more, versions));
  expect(made.status).toBe(201);
  expect(await waitForCondition(plural, "Established")).toMatchObject({ status: "True" });
}

const path = (plural: string, name = ""): string =>
  `/apis/example.com/v1/namespaces/default/${plural}${name === "" ? "" : `/${name}`}`;

const object = (kind: string, name: string, spec: Tree): Tree => ({
  apiVersion: "example.com/v1",
  kind,
  metadata: { name },
  spec,
});

it("serves a resource before it is established, and lists it only afterwards", async () => {
  const { client } = server.cluster;
  const update = client.update.bind(client);
  const isListed = async () =>
    JSON.stringify((await send("GET", "/apis/example.com/v1")).json()).includes('"kayaks"');
  const seen: unknown[] = [];
  vi.spyOn(client, "update").mockImplementationOnce(async (...words) => {
    seen.push((await send("GET", path("kayaks"))).status, await isListed());
    return update(...words);
  });

  await createDefinition("kayaks", "Kayak");

  expect(seen).toEqual([200, false]);
  expect(await isListed()).toBe(true);
});

describe("defaults that a write does not set", () => {
  const version = (name: string, size: Tree): Tree => {
    const status = {
      type: "object",
      default: { seen: -1 },
      properties: { seen: { type: "integer" } },
    };
    const spec = { type: "object", properties: { size: { type: "integer", ...size } } };
    const schema = { openAPIV3Schema: { type: "object", properties: { spec, status } } };
    return { name, served: true, storage: name === "v2", schema, subresources: { status: {} } };
  };
  beforeAll(() =>
    createDefinition("yachts", "Yacht", {}, [version("v1", {}), version("v2", { default: 3 })]),
  );

  it.each(["?dryRun=All", ""])("the answer to POST%s has the default status", async (query) => {
    const made = await send("POST", path("yachts") + query, object("Yacht", "a", {}));
    expect(at(made.json(), "status")).toEqual({ seen: -1 });
  });

  it("a read has the defaults of the storage version", async () => {
    await send("POST", path("yachts"), object("Yacht", "b", {}));
    expect(at((await send("GET", path("yachts", "b"))).json(), "spec")).toEqual({ size: 3 });
  });
});

describe("a custom resource", () => {
  beforeAll(() => createDefinition("widgets", "Widget"));

  it("is created with its defaults, changed, and deleted", async () => {
    const made = await send("POST", path("widgets"), object("Widget", "a", { image: "x" }));
    expect(made.status).toBe(201);
    expect(made.json()).toMatchObject({
      apiVersion: "example.com/v1",
      kind: "Widget",
      metadata: { name: "a", generation: 1 },
      spec: { image: "x", replicas: 1 },
    });
    const changed = await patch(path("widgets", "a"), { spec: { image: "y" } });
    expect(changed.json()).toMatchObject({ metadata: { generation: 2 }, spec: { image: "y" } });
    const status = await patch(`${path("widgets", "a")}/status`, {
      metadata: { labels: { a: "b" } },
      spec: { image: "z" },
      status: { replicas: 3 },
    });
    expect(status.json()).toMatchObject({ spec: { image: "y" }, status: { replicas: 3 } });
    expect(at(status.json(), "metadata.generation")).toBe(2);
    expect(at(status.json(), "metadata.labels")).toBeUndefined();
    const deleted = await send("DELETE", path("widgets", "a"));
    expect(deleted.json()).toMatchObject({ kind: "Status", status: "Success" });
    expect((await send("GET", path("widgets", "a"))).text).toContain(
      'widgets.example.com \\"a\\" not found',
    );
  });
});

describe("requests for a custom resource", () => {
  beforeAll(async () => {
    await createDefinition("gadgets", "Gadget");
    for (const image of ["x", "y"])
      await send("POST", path("gadgets"), object("Gadget", image, { image }));
  });

  it("get a warning or an error for fields that are not in the schema", async () => {
    const odd = object("Gadget", "odd", { image: "x", imagee: "y" });
    const warned = await send("POST", `${path("gadgets")}?dryRun=All`, odd);
    expect(warned.headers["warning"]).toBe('299 - "unknown field \\"spec.imagee\\""');
    expect(at(warned.json(), "spec.imagee")).toBeUndefined();
    const strict = await send("POST", `${path("gadgets")}?fieldValidation=Strict`, odd);
    expect(textAt(strict.json(), "message")).toBe(
      'Gadget in version "v1" cannot be handled as a Gadget: strict decoding error: unknown field "spec.imagee"',
    );
    const bare = await send("POST", path("gadgets"), object("Gadget", "bare", {}));
    expect(textAt(bare.json(), "message")).toBe(
      'Gadget.example.com "bare" is invalid: spec.image: Required value',
    );
  });

  it("return the printer columns from the definition", async () => {
    const headers = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
    const table = (await server.send({ path: path("gadgets"), headers })).json();
    const columns = at(table, "columnDefinitions") as readonly Tree[]; // Format of a Table.
    expect(columns.map(({ name, type }) => [name, type])).toEqual([
      ["Name", "string"],
      ["Image", "string"],
      ["Ready", "integer"],
    ]);
    expect(at(table, "rows.0.cells")).toEqual(["x", "x", null]);
  });

  it("can filter by the definition's selectable fields", async () => {
    const found = await send("GET", `${path("gadgets")}?fieldSelector=spec.image%3Dy`);
    expect(found.json()).toMatchObject({
      kind: "GadgetList",
      items: [{ kind: "Gadget", metadata: { name: "y" } }],
    });
    const other = await send("GET", `${path("gadgets")}?fieldSelector=spec.port%3Dy`);
    expect(textAt(other.json(), "message")).toBe("field label not supported: spec.port");
  });

  it("scale the resource through the scale paths in the definition", async () => {
    const scaled = await patch(`${path("gadgets", "x")}/scale`, { spec: { replicas: 4 } });
    expect(scaled.json()).toMatchObject({ kind: "Scale", spec: { replicas: 4 } });
    expect((await send("GET", path("gadgets", "x"))).json()).toMatchObject({
      metadata: { generation: 2 },
      spec: { image: "x", replicas: 4 },
    });
    const negative = await patch(`${path("gadgets", "x")}/scale`, { spec: { replicas: -1 } });
    expect(textAt(negative.json(), "message")).toContain(
      ".spec.replicas: Invalid value: -1: should be a non-negative integer",
    );
  });

  it("accept JSON and YAML, but not a strategic merge patch", async () => {
    const merged = await patch(path("gadgets", "x"), {}, "strategic-merge-patch+json");
    expect(merged.status).toBe(415);
    expect(textAt(merged.json(), "message")).toBe(
      "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
    );
    const type = "application/vnd.kubernetes.protobuf";
    const headers = { "content-type": type };
    const posted = await server.send({
      method: "POST",
      path: path("gadgets"),
      headers,
      body: "k8s\0",
    });
    expect(posted.status).toBe(415);
    const read = await server.send({ path: path("gadgets", "x"), headers: { accept: type } });
    expect(read.status).toBe(406);
    const either = { accept: `${type},application/json` };
    const chosen = await server.send({ path: path("gadgets", "x"), headers: either });
    expect(chosen.headers["content-type"]).toBe("application/json");
  });

  it("follow the schema's list types in a server-side apply", async () => {
    const apply = (manager: string, spec: Tree): Promise<Answer> => {
      const body = object("Gadget", "applied", { image: "x", ...spec });
      const place = `${path("gadgets", "applied")}?fieldManager=${manager}`;
      return patch(place, body, "apply-patch+yaml");
    };
    const first = await apply("a", { tags: ["a"], hosts: [{ name: "a", path: "/" }] });
    expect(first.status).toBe(201);
    const second = await apply("b", { tags: ["b"], hosts: [{ name: "b" }] });
    expect(second.json()).toMatchObject({
      spec: { tags: ["a", "b"], hosts: [{ name: "a", path: "/" }, { name: "b" }] },
    });
    const conflict = await apply("b", { hosts: [{ name: "a", path: "/b" }] });
    expect(conflict.status).toBe(409);
    expect(textAt(conflict.json(), "message")).toContain('.spec.hosts[name="a"].path');
    const dropped = await apply("a", {});
    expect(dropped.json()).toMatchObject({ spec: { tags: ["b"], hosts: [{ name: "b" }] } });
  });

  it("get null in a nullable object or list from a server-side apply", async () => {
    const apply = async (spec: Tree): Promise<Tree> => {
      const body = object("Gadget", "cleared", { image: "x", ...spec });
      const place = `${path("gadgets", "cleared")}?fieldManager=a`;
      return (await patch(place, body, "apply-patch+yaml")).json();
    };
    const spec = { limits: { a: "1", b: "2" }, zones: ["a"] };
    expect(await apply(spec)).toMatchObject({ spec });
    const nulls = { limits: null, zones: null };
    expect(await apply(nulls)).toMatchObject({ spec: nulls });
  });
});

describe("a definition", () => {
  it("appears in discovery and OpenAPI once established, and disappears when deleted", async () => {
    await createDefinition("things", "Thing");
    await send("POST", path("things"), object("Thing", "a", { image: "x" }));
    const list = (await send("GET", "/apis/example.com/v1")).json();
    expect(list["resources"]).toContainEqual(
      expect.objectContaining({ name: "things", shortNames: ["th"], categories: ["all"] }),
    );
    const document = (await send("GET", "/openapi/v3/apis/example.com/v1")).json();
    const schemas = at(document, "components.schemas") as Readonly<Record<string, Tree>>; // Format of OpenAPI.
    expect(schemas["com.example.v1.Thing"]).toMatchObject({
      "x-kubernetes-group-version-kind": [{ group: "example.com", version: "v1", kind: "Thing" }],
      properties: {
        metadata: { allOf: [{ $ref: expect.stringContaining("ObjectMeta") }] },
        spec: { properties: { image: { type: "string", description: "What runs." } } },
      },
    });
    const machine = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
    const v2 = await server.send({ path: "/openapi/v2", headers: { accept: machine } });
    expect(v2.text).toContain("com.example.v1.Thing");
    await send("DELETE", `${DEFINITIONS}/things.example.com`);
    await vi.waitFor(async () => {
      expect((await send("GET", `${DEFINITIONS}/things.example.com`)).status).toBe(404);
      expect((await send("GET", path("things"))).status).toBe(404);
    });
    await createDefinition("things", "Thing");
    expect((await send("GET", path("things"))).json()).toMatchObject({ items: [] });
  });

  it("waits while another definition uses the same names", async () => {
    await createDefinition("firsts", "First");
    const second = definition("seconds", "First");
    expect((await send("POST", DEFINITIONS, second)).status).toBe(201);
    expect(await waitForCondition("seconds", "NamesAccepted")).toMatchObject({
      status: "False",
      reason: "ListKindConflict",
      message: '"FirstList" is already in use',
    });
    expect((await send("GET", path("seconds"))).status).toBe(404);
    await send("DELETE", `${DEFINITIONS}/firsts.example.com`);
    await vi.waitFor(async () => {
      expect(await waitForCondition("seconds", "Established")).toMatchObject({ status: "True" });
    });
    expect((await send("GET", path("seconds"))).status).toBe(200);
  });

  it("cannot change its scope or kind, or drop a stored version", async () => {
    await createDefinition("keeps", "Keep");
    const change = async (spec: Tree): Promise<string> =>
      textAt((await patch(`${DEFINITIONS}/keeps.example.com`, { spec })).json(), "message");
    expect(await change({ scope: "Cluster" })).toContain(
      'spec.scope: Invalid value: "Cluster": field is immutable',
    );
    expect(await change({ versions: [{ ...VERSION, name: "v2" }] })).toContain(
      'status.storedVersions[0]: Invalid value: "v1": missing from spec.versions; v1 was previously a storage version',
    );
  });

  it("serves several versions, and can stop serving one", async () => {
    const old = { ...VERSION, name: "v1beta1", storage: false, deprecated: true };
    await createDefinition("multis", "Multi", {}, [VERSION, old]);
    await send("POST", path("multis"), object("Multi", "a", { image: "x" }));
    const beta = path("multis", "a").replace("/v1/", "/v1beta1/");
    const read = await send("GET", beta);
    expect(read.json()).toMatchObject({ apiVersion: "example.com/v1beta1", spec: { image: "x" } });
    expect(read.headers["warning"]).toBe(
      '299 - "example.com/v1beta1 Multi is deprecated; use example.com/v1 Multi"',
    );
    await patch(`${DEFINITIONS}/multis.example.com`, {
      spec: { versions: [VERSION, { ...old, served: false }] },
    });
    await vi.waitFor(async () => expect((await send("GET", beta)).status).toBe(404));
    expect((await send("GET", path("multis", "a"))).status).toBe(200);
  });
});

it("an object moves to the new storage version on any write, even a no-op", async () => {
  const next = { ...VERSION, name: "v2" };
  await createDefinition("moves", "Move", {}, [VERSION, { ...next, storage: false }]);
  const made = await send("POST", path("moves"), object("Move", "a", { image: "x" }));
  const versions = [{ ...VERSION, storage: false }, next];
  const changed = await patch(`${DEFINITIONS}/moves.example.com`, { spec: { versions } });
  expect(at(changed.json(), "status.storedVersions")).toEqual(["v1", "v2"]);
  await vi.waitFor(async () => {
    const written = await send("PUT", path("moves", "a"), made.json());
    expect(written.status).toBe(200);
    const { items } = await server.cluster.storage.list("/example.com/moves/");
    expect(items.map((item) => item.object.apiVersion)).toEqual(["example.com/v2"]);
  });
});

describe("versions that a webhook converts", () => {
  interface Review {
    readonly apiVersion: string;
    readonly kind: string;
    readonly request: {
      readonly uid: string;
      readonly desiredAPIVersion: string;
      readonly objects: readonly Tree[];
    };
  }

  /** `spec.hostPort` in v1beta1 is `spec.host` and `spec.port` in v1. */
  const convertVersion = (one: Tree, apiVersion: string): Tree => {
    const spec = one["spec"] as Readonly<Record<string, string>>; // All fields are strings.
    const [host, port] = (spec["hostPort"] ?? "").split(":");
    const hostPort = `${spec["host"]}:${spec["port"]}`;
    return { ...one, apiVersion, spec: apiVersion.endsWith("/v1") ? { host, port } : { hostPort } };
  };
  const textFields = (...names: string[]): Tree => ({
    type: "object",
    properties: Object.fromEntries(names.map((name) => [name, { type: "string" }])),
  });
  const version = (name: string, storage: boolean, spec: Tree): Tree => ({
    name,
    served: true,
    storage,
    schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
  });

  it("can all be written and read, and a webhook error is passed on to the client", async () => {
    let refusal: string | undefined;
    const hook = await webhookServer((question) => {
      const { request, ...type } = question as Review; // Format of the webhook's request.
      const { uid, desiredAPIVersion, objects } = request;
      const result = refusal ? { status: "Failure", message: refusal } : { status: "Success" };
      const convertedObjects = objects.map((one) => convertVersion(one, desiredAPIVersion));
      return { ...type, response: { uid, result, convertedObjects } };
    });
    try {
      const webhook = { clientConfig: hook.client, conversionReviewVersions: ["v1"] };
      await createDefinition("hooks", "Hook", { conversion: { strategy: "Webhook", webhook } }, [
        version("v1", false, textFields("host", "port")),
        version("v1beta1", true, textFields("hostPort")),
      ]);
      const beta = (name: string): string => path("hooks", name).replace("/v1/", "/v1beta1/");
      const made = await send(
        "POST",
        path("hooks"),
        object("Hook", "a", { host: "example.com", port: "80" }),
      );
      expect(made.status).toBe(201);
      expect(made.json()).toMatchObject({ apiVersion: "example.com/v1", spec: { port: "80" } });
      expect((await send("GET", beta("a"))).json()).toMatchObject({
        apiVersion: "example.com/v1beta1",
        spec: { hostPort: "example.com:80" },
      });
      await patch(beta("a"), { spec: { hostPort: "example.com:443" } });
      const list = (await send("GET", path("hooks"))).json();
      expect(list).toMatchObject({ items: [{ spec: { host: "example.com", port: "443" } }] });
      refusal = "no port";
      const refused = await send("POST", path("hooks"), object("Hook", "b", { host: "a" }));
      expect(refused.status).toBe(500);
      expect(textAt(refused.json(), "message")).toBe(
        "conversion webhook for example.com/v1, Kind=Hook failed: no port",
      );
    } finally {
      await hook.close();
    }
  });
});

describe("a definition for a resource of Kubernetes", () => {
  it("is accepted, has no effect, and can be deleted without deleting the objects", async () => {
    const classes = "/apis/networking.k8s.io/v1/ingressclasses";
    const made = { metadata: { name: "mine" }, spec: { controller: "example.com/a" } };
    const definitionOf = definition("ingressclasses", "IngressClass");
    const name = "ingressclasses.networking.k8s.io";
    const approval = { "api-approved.kubernetes.io": "https://example.com/approved" };
    const group = "networking.k8s.io";
    const spec = { ...definitionOf.spec, group, scope: "Cluster" };
    const metadata = { name, annotations: approval };
    expect((await send("POST", DEFINITIONS, { ...definitionOf, metadata, spec })).status).toBe(201);
    await vi.waitFor(async () => {
      const found = (await send("GET", `${DEFINITIONS}/${name}`)).text;
      expect(found).toContain('"type":"Established"');
    });
    expect((await send("POST", classes, made)).status).toBe(201);
    await send("DELETE", `${DEFINITIONS}/${name}`);
    await vi.waitFor(async () =>
      expect((await send("GET", `${DEFINITIONS}/${name}`)).status).toBe(404),
    );
    expect((await send("GET", `${classes}/mine`)).json()).toMatchObject({ spec: made.spec });
  });
});
