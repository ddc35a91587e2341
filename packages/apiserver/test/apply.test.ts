import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, type Tree } from "./fixture.ts";
import { CONFIG_MAPS, configMap, DEPLOYMENTS, deployment, pod, PODS } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

/** Applies `config` as field manager `manager`. `query` contains additional URL parameters. */
async function apply(path: string, config: unknown, manager = "one", query = ""): Promise<Answer> {
  return server.send({
    method: "PATCH",
    path: `${path}?fieldManager=${manager}${query}`,
    headers: { "content-type": "application/apply-patch+yaml" },
    body: typeof config === "string" ? config : JSON.stringify(config),
  });
}

const get = async (path: string): Promise<Tree> => (await server.send({ path })).json();

async function mergePatch(path: string, body: unknown, agent = "editor/1.0"): Promise<Answer> {
  const headers = { "content-type": "application/merge-patch+json", "user-agent": agent };
  return server.send({ method: "PATCH", path, headers, body: JSON.stringify(body) });
}

/** Lists the managed fields as `manager operation [subresource]: fields`. */
function listOwners(object: Tree): string[] {
  const entries = (at(object, "metadata.managedFields") ?? []) as readonly ManagedFieldsEntry[]; // The API defines this type.
  return entries.map(({ manager, operation, subresource, fieldsV1 }) => {
    const who = [manager, operation, ...(subresource ? [subresource] : [])].join(" ");
    return `${who}: ${JSON.stringify(fieldsV1)}`;
  });
}

const data = (entries: Readonly<Record<string, string>>, name = "shared"): object =>
  configMap(name, { data: entries });

describe("apply of lists whose items have keys", () => {
  const container = (more: object): object => ({ name: "c", image: "x", ...more });
  const config = (name: string, more: object): object => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { containers: [container(more)] },
  });
  const env = (...values: string[]) => values.map((value) => ({ name: "A", value }));

  it("refuses duplicates and names them", async () => {
    const port = { containerPort: 93 };
    const twice = { env: env("1", "2"), ports: [port, { ...port, protocol: "TCP" }] };
    const refused = await apply(`${PODS}/twice`, config("twice", twice));
    expect([refused.status, at(refused.json(), "message")]).toEqual([
      500,
      `failed to create typed patch object (default/twice; v1, Kind=Pod): errors:
  .spec.containers[name="c"].env: duplicate entries for key [name="A"]
  .spec.containers[name="c"].ports: duplicate entries for key [containerPort=93,protocol="TCP"]`,
    ]);
    const finalizers = ["a.b/c", "a.b/c"];
    const set = configMap("set", { metadata: { name: "set", finalizers } });
    expect(at((await apply(`${CONFIG_MAPS}/set`, set)).json(), "message")).toBe(
      'failed to create typed patch object (default/set; v1, Kind=ConfigMap): .metadata.finalizers: duplicate entries for key [="a.b/c"]',
    );
    const nameless = await apply(`${PODS}/twice`, config("twice", { env: [{ value: "1" }] }));
    expect(at(nameless.json(), "message")).toContain(
      'env: element 0: associative list with keys has an element that omits all key fields ["name"]',
    );
  });

  it("accepts an object with existing duplicate keys, and replaces them when that key is applied", async () => {
    const body = config("old", { env: env("1", "2") });
    expect((await server.send({ method: "POST", path: PODS, body })).status).toBe(201);
    const path = `${PODS}/old`;
    const labels = { metadata: { name: "old", labels: { a: "b" } } };
    const labelled = await apply(path, { apiVersion: "v1", kind: "Pod", ...labels });
    expect(labelled.status).toBe(200);
    expect(at(labelled.json(), "spec.containers.0.env")).toEqual(env("1", "2"));
    // A pod's environment is immutable, but a deployment's environment is not.
    const deployed = deployment("old", {
      selector: { matchLabels: { app: "old" } },
      template: {
        metadata: { labels: { app: "old" } },
        spec: { containers: [container({ env: env("1", "2") })] },
      },
    });
    await server.send({ method: "POST", path: DEPLOYMENTS, body: deployed });
    const spec = { template: { spec: { containers: [{ name: "c", env: env("3") }] } } };
    const identity = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "old" } };
    const single = await apply(`${DEPLOYMENTS}/old`, { ...identity, spec }, "two", "&force=true");
    expect(at(single.json(), "spec.template.spec.containers.0.env")).toEqual(env("3"));
  });
});

describe("apply", () => {
  it("creates a missing object, and changes nothing when repeated", async () => {
    const path = `${CONFIG_MAPS}/made`;
    const made = await apply(path, data({ a: "1" }, "made"));
    expect(made.status).toBe(201);
    expect(at(made.json(), "metadata.managedFields")).toEqual([
      {
        manager: "one",
        operation: "Apply",
        apiVersion: "v1",
        time: expect.any(String) as unknown,
        fieldsType: "FieldsV1",
        fieldsV1: { "f:data": { "f:a": {} } },
      },
    ]);
    const again = await apply(path, data({ a: "1" }, "made"));
    expect(again.status).toBe(200);
    expect(again.json()).toEqual(made.json());
  });

  it("an object keeps its name when its only annotation is no longer applied", async () => {
    const path = `${CONFIG_MAPS}/noted`;
    const annotations = { note: "x" };
    await apply(path, configMap("noted", { metadata: { name: "noted", annotations } }));
    const bare = await apply(path, data({}, "noted"));
    expect(bare.status).toBe(200);
    expect(at(bare.json(), "metadata.name")).toBe("noted");
    expect(at(bare.json(), "metadata.annotations")).toBeUndefined();
  });

  it("accepts YAML, and a dry run writes nothing", async () => {
    const path = `${CONFIG_MAPS}/yaml`;
    const text = "apiVersion: v1\nkind: ConfigMap\ndata:\n  a: one\n";
    const tried = await apply(path, text, "one", "&dryRun=All");
    expect(at(tried.json(), "data")).toEqual({ a: "one" });
    expect((await server.send({ path })).status).toBe(404);
    expect((await apply(path, text)).status).toBe(201);
  });

  it("a field applied as null is owned by the applier, and gets only its default value", async () => {
    const path = `${DEPLOYMENTS}/nulled`;
    const spec = (fields: object): object => {
      const whole = deployment("nulled") as { readonly spec: object }; // The fixture always sets `spec`.
      return { ...whole, spec: { ...whole.spec, ...fields } };
    };
    await apply(path, spec({ replicas: 3 }), "one");
    const refused = await apply(path, spec({ replicas: null }), "two");
    expect(refused.status).toBe(409);
    expect(at(refused.json(), "message")).toContain(".spec.replicas");
    const forced = await apply(path, spec({ replicas: null }), "two", "&force=true");
    expect(at(forced.json(), "spec.replicas")).toBe(1);
    expect(listOwners(forced.json()).filter((owner) => owner.includes("f:replicas"))).toEqual([
      expect.stringMatching(/^two Apply/),
    ]);
  });

  it("an apply that changes no value records no time", async () => {
    const path = `${CONFIG_MAPS}/timeless`;
    await apply(path, data({ a: "1" }, "timeless"), "one");
    const shared = (await apply(path, data({ a: "1" }, "timeless"), "two")).json();
    expect(at(shared, "metadata.managedFields.0.manager")).toBe("two");
    expect(at(shared, "metadata.managedFields.0")).not.toHaveProperty("time");
  });

  it("kubectl's apply records the configuration as sent in an existing annotation", async () => {
    const path = `${CONFIG_MAPS}/recorded`;
    const key = "kubectl.kubernetes.io/last-applied-configuration";
    const sent =
      '{"apiVersion":"v1","data":null,"kind":"ConfigMap","metadata":{"name":"recorded"}}';
    await apply(path, sent);
    await mergePatch(path, { metadata: { annotations: { [key]: "{}" } } });
    const applied = (await apply(path, sent, "kubectl")).json();
    expect(at(applied, "metadata.annotations")).toEqual({ [key]: `${sent}\n` });
  });

  it("applying a null map keeps the entries of other managers", async () => {
    const path = `${CONFIG_MAPS}/null-map`;
    await apply(path, data({ a: "1" }, "null-map"), "one");
    const both = await apply(path, { ...configMap("null-map"), data: null }, "two");
    expect(at(both.json(), "data")).toEqual({ a: "1" });
    expect(listOwners(both.json())).toContain('two Apply: {"f:data":{}}');
  });

  it("a field with two managers is removed only when both managers omit it", async () => {
    const path = `${CONFIG_MAPS}/shared`;
    await apply(path, data({ both: "1", one: "1" }), "one");
    await apply(path, data({ both: "1", two: "1" }), "two");
    expect(listOwners(await get(path))).toEqual([
      'one Apply: {"f:data":{"f:both":{},"f:one":{}}}',
      'two Apply: {"f:data":{"f:both":{},"f:two":{}}}',
    ]);
    await apply(path, data({}), "one");
    expect(await get(path)).toMatchObject({ data: { both: "1", two: "1" } });
    await apply(path, data({ two: "1" }), "two");
    expect((await get(path))["data"]).toEqual({ two: "1" });
  });

  it("a 409 names the field's manager, and force takes the field over", async () => {
    const path = `${DEPLOYMENTS}/web`;
    const headers = { "user-agent": "kubectl/v1.35 (linux)" };
    await server.send({ method: "POST", path: DEPLOYMENTS, headers, body: deployment("web") });
    const config = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      spec: { replicas: 5, paused: true },
    };
    const refused = await apply(path, config);
    expect(refused.json()).toMatchObject({
      code: 409,
      reason: "Conflict",
      message:
        'Apply failed with 1 conflict: conflict with "kubectl" using apps/v1: .spec.replicas',
      details: {
        causes: [
          {
            reason: "FieldManagerConflict",
            message: 'conflict with "kubectl" using apps/v1',
            field: ".spec.replicas",
          },
        ],
      },
    });
    const forced = await apply(path, config, "one", "&force=true");
    expect(at(forced.json(), "spec.replicas")).toBe(5);
    const [first, second] = listOwners(forced.json());
    expect(first).toBe('one Apply: {"f:spec":{"f:paused":{},"f:replicas":{}}}');
    expect(second).toMatch(/^kubectl Update: /);
    expect(second).not.toContain("f:replicas");
  });

  it("merges lists by their keys, and keeps other managers' containers and ports", async () => {
    const path = `${DEPLOYMENTS}/lists`;
    const containers = (items: readonly object[]): object =>
      deployment("lists", {
        template: { metadata: { labels: { app: "lists" } }, spec: { containers: items } },
      });
    await apply(path, containers([{ name: "a", image: "a", ports: [{ containerPort: 80 }] }]));
    const sidecar = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      spec: {
        template: {
          spec: {
            containers: [
              { name: "b", image: "b" },
              { name: "a", ports: [{ containerPort: 81 }] },
            ],
          },
        },
      },
    };
    await apply(path, sidecar, "two");
    const listed = at(await get(path), "spec.template.spec.containers");
    expect(listed).toMatchObject([
      { name: "b" },
      { name: "a", image: "a", ports: [{ containerPort: 80 }, { containerPort: 81 }] },
    ]);
    await apply(path, { ...sidecar, spec: {} }, "two");
    expect(at(await get(path), "spec.template.spec.containers")).toMatchObject([
      { name: "a", ports: [{ containerPort: 80 }] },
    ]);
  });

  it("assigns the fields of an object without managedFields to the manager before-first-apply", async () => {
    const path = `${CONFIG_MAPS}/old`;
    await server.send({ method: "POST", path: CONFIG_MAPS, body: data({ a: "1" }, "old") });
    await mergePatch(path, { metadata: { managedFields: [{}] } });
    expect(listOwners(await get(path))).toEqual([]);
    await mergePatch(path, { data: { b: "1" } });
    expect(listOwners(await get(path))).toEqual([]);
    expect((await apply(path, data({ a: "2" }, "old"))).json()).toMatchObject({
      message: 'Apply failed with 1 conflict: conflict with "before-first-apply" using v1: .data.a',
    });
    await apply(path, data({ a: "1" }, "old"));
    expect(listOwners(await get(path))).toEqual([
      'one Apply: {"f:data":{"f:a":{}}}',
      'before-first-apply Update: {"f:data":{".":{},"f:a":{},"f:b":{}}}',
    ]);
  });

  it("status and scale are applied separately from the rest", async () => {
    const path = `${DEPLOYMENTS}/parts`;
    const typed = { apiVersion: "apps/v1", kind: "Deployment" };
    await apply(path, deployment("parts"));
    const status = { ...typed, spec: { replicas: 9 }, status: { replicas: 3 } };
    const reported = (await apply(`${path}/status`, status, "reporter")).json();
    expect(reported).toMatchObject({ spec: { replicas: 1 }, status: { replicas: 3 } });
    expect(listOwners(reported)).toContain('reporter Apply status: {"f:status":{"f:replicas":{}}}');
    const scale = { apiVersion: "autoscaling/v1", kind: "Scale", spec: { replicas: 4 } };
    expect((await apply(`${path}/scale`, scale, "scaler")).json()).toMatchObject({
      kind: "Scale",
      spec: { replicas: 4 },
    });
    const scaled = await get(path);
    expect(at(scaled, "spec.replicas")).toBe(4);
    expect(listOwners(scaled)).toContain('scaler Apply scale: {"f:spec":{"f:replicas":{}}}');
    expect((await apply(`${DEPLOYMENTS}/none/status`, status)).status).toBe(404);
  });

  it("rejects an object that does not match the URL, and unknown fields", async () => {
    const path = `${CONFIG_MAPS}/refused`;
    const message = async (config: unknown, query = ""): Promise<unknown> =>
      (await apply(path, config, "one", query)).json()["message"];
    expect(await message({ kind: "ConfigMap" })).toBe("invalid object type: /, Kind=ConfigMap");
    expect(await message(data({}, "other"))).toBe(
      "the name of the object (other) does not match the name on the URL (refused)",
    );
    expect(await message({ ...data({}, "refused"), dta: {} })).toBe(
      "failed to create typed patch object (default/refused; v1, Kind=ConfigMap): .dta: field not declared in schema",
    );
    const twice = "apiVersion: v1\nkind: ConfigMap\ndata:\n  a: one\n  a: two\n";
    expect(await message(twice, "&fieldValidation=Strict")).toBe(
      'error strict decoding patch: error converting YAML to JSON: yaml: unmarshal errors:\n  line 5: key "a" already set in map',
    );
    const managed = configMap("refused", { metadata: { managedFields: [{}] } });
    expect(await message(managed)).toBe("metadata.managedFields must be nil");
    expect(await message("a: [")).toMatch(/^error decoding patch: error converting YAML to JSON: /);
  });
});

describe("managedFields", () => {
  it("name each writer by its fieldManager or User-Agent", async () => {
    const path = `${CONFIG_MAPS}/written`;
    const headers = { "user-agent": "maker/1.0 (linux/amd64)" };
    const body = data({ a: "1", b: "1" }, "written");
    const made = await server.send({ method: "POST", path: CONFIG_MAPS, headers, body });
    expect(listOwners(made.json())).toEqual([
      'maker Update: {"f:data":{".":{},"f:a":{},"f:b":{}}}',
    ]);
    const changed = await mergePatch(`${path}?fieldManager=named`, { data: { a: "2", b: null } });
    expect(listOwners(changed.json()).toSorted()).toEqual([
      'maker Update: {"f:data":{}}',
      'named Update: {"f:data":{"f:a":{}}}',
    ]);
    const same = await mergePatch(`${path}?fieldManager=third`, { data: { a: "2" } });
    expect(same.json()).toEqual(changed.json());
  });

  it("assign a pod's status to its kubelet, and leave its node name without a manager", async () => {
    await server.send({ method: "POST", path: PODS, body: pod("owned") });
    const target = { kind: "Node", name: "node-1" };
    const binding = { kind: "Binding", apiVersion: "v1", metadata: { name: "owned" }, target };
    await server.send({ method: "POST", path: `${PODS}/owned/binding`, body: binding });
    await mergePatch(`${PODS}/owned/status`, { status: { phase: "Running" } }, "kubelet/v1");
    const entries = listOwners(await get(`${PODS}/owned`));
    expect(entries).toContain('kubelet Update status: {"f:status":{"f:phase":{}}}');
    expect(entries.join("\n")).not.toContain("f:nodeName");
  });

  it("are ignored if a client sends them in an invalid format, at any depth", async () => {
    const path = `${CONFIG_MAPS}/deep`;
    const made = await server.send({
      method: "POST",
      path: CONFIG_MAPS,
      body: data({ a: "1" }, "deep"),
    });
    const entry = `"manager":"x","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1"`;
    const headers = { "content-type": "application/merge-patch+json" };
    for (const depth of [300, 9_000]) {
      const fields = `${'{"f:a":'.repeat(depth)}{}${"}".repeat(depth)}`;
      const body = `{"metadata":{"managedFields":[{${entry},"fieldsV1":${fields}}]}}`;
      const answer = await server.send({ method: "PATCH", path, headers, body });
      expect(answer.status).toBeLessThan(500);
      expect((await get(path))["metadata"]).toEqual(made.json()["metadata"]);
    }
  });

  it("merge the oldest updaters if there are more than ten", async () => {
    const path = `${CONFIG_MAPS}/many`;
    await server.send({ method: "POST", path: CONFIG_MAPS, body: data({ a: "1" }, "many") });
    for (let i = 0; i < 15; i++)
      await mergePatch(`${path}?fieldManager=m${i}`, { data: { [`k${i}`]: "1" } });
    const entries = listOwners(await get(path));
    expect(entries).toHaveLength(10);
    expect(entries.filter((entry) => entry.startsWith("ancient-changes"))).toHaveLength(1);
    for (let i = 0; i < 15; i++) expect(entries.join("\n")).toContain(`"f:k${i}"`);
  });
});
