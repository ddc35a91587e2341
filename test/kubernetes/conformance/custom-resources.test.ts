import { describe, expect, it } from "vitest";
import type { AnyObject, Answer } from "./api.ts";
import { type CustomKind, defineKind } from "./custom-kind.ts";
import { testCluster } from "./test-cluster.ts";
import { webhookServer } from "./webhook-server.ts";

type Site = AnyObject & {
  readonly address?: string;
  readonly host?: string;
  readonly port?: string;
};

/** Version v1 has `address: host:port`, version v2 has `host` and `port`. */
function convertSite(object: Site, apiVersion: string): object {
  const { address, host, port, ...rest } = object;
  if (apiVersion.endsWith("/v1")) {
    return { ...rest, apiVersion, address: address ?? `${host}:${port}` };
  }
  const [first, second] = (address ?? "").split(":");
  return { ...rest, apiVersion, host: host ?? first, port: port ?? second };
}

const text = { type: "string" };
const version = (name: string, properties: Readonly<Record<string, object>>): object => ({
  name,
  served: true,
  storage: name === "v1",
  schema: { openAPIV3Schema: { type: "object", properties } },
  selectableFields: Object.keys(properties).map((field) => ({ jsonPath: `.${field}` })),
});

describe.concurrent("custom resources", () => {
  const cluster = testCluster();
  const webhook = webhookServer({
    "/convert": ({ objects, desiredAPIVersion }) => ({
      result: { status: "Success" },
      convertedObjects: (objects as readonly Site[]).map((object) =>
        convertSite(object, String(desiredAPIVersion)),
      ),
    }),
  });

  // Kubernetes: CustomResourceFieldSelectors [Privileged:ClusterAdmin] CustomResourceFieldSelectors MUST list and watch custom resources matching the field selector
  it("lists and watches select by the fields of the requested version", async () => {
    const { api } = cluster;
    const { name: namespace } = await api.namespace();
    const kind = await defineKind(api, {
      spec: {
        versions: [version("v1", { address: text }), version("v2", { host: text, port: text })],
        conversion: {
          strategy: "Webhook",
          webhook: {
            conversionReviewVersions: ["v1"],
            clientConfig: webhook.clientConfig("/convert"),
          },
        },
      },
    });
    const v1 = kind.path(namespace);
    const v2 = v1.replace("/v1/", "/v2/");
    const withFieldSelector = (path: string, selector: string): string =>
      `${path}?fieldSelector=${encodeURIComponent(selector)}`;
    const ofHost = withFieldSelector(v2, "host=east");
    const ofBoth = withFieldSelector(v2, "host=east,port=80");
    const ofAddress = withFieldSelector(v1, "address=east:80");
    const watches = await Promise.all([ofHost, ofBoth, ofAddress].map((path) => api.watch(path)));
    const site = (name: string, host: string, port: string): object => ({
      apiVersion: `${kind.group}/v2`,
      kind: kind.kind,
      metadata: { name },
      host,
      port,
    });
    await api.create(v2, site("a", "east", "80"));
    await api.create(v2, site("b", "east", "8080"));
    await api.create(v2, site("c", "west", "80"));
    const names = async (path: string): Promise<readonly (string | undefined)[]> =>
      (await api.items(path)).map(({ metadata }) => metadata.name);
    expect(await names(ofHost)).toEqual(["a", "b"]);
    expect(await names(ofBoth)).toEqual(["a"]);
    expect(await names(ofAddress)).toEqual(["a"]);
    for (const watch of watches) await watch.next("ADDED", "a");
    await watches[0]?.next("ADDED", "b");

    // For a watch, an object is deleted when the selector no longer matches it.
    await api.remove(ofBoth);
    await api.patch(`${v2}/b`, { host: "west" });
    expect(await names(ofHost)).toEqual([]);
    for (const watch of watches) await watch.next("DELETED", "a");
    await watches[0]?.next("DELETED", "b");
  });

  /** Creates an object by server-side apply with strict validation. */
  async function apply(kind: CustomKind, lines: string, metadata = ""): Promise<Answer> {
    const { path } = await cluster.api.namespace();
    const collection = kind.path(path.split("/").at(-1) ?? "");
    const body = `apiVersion: ${kind.group}/v1
kind: ${kind.kind}
metadata:
  name: one${metadata}
${lines}
`;
    return cluster.api.ask(`${collection}/one?fieldManager=test&fieldValidation=Strict`, {
      method: "PATCH",
      body,
      headers: { "content-type": "application/apply-patch+yaml" },
    });
  }

  const SPEC = {
    type: "object",
    properties: { size: { type: "integer" }, color: { type: "string", pattern: "^[a-z]+$" } },
  };

  // Kubernetes: FieldValidation should create/apply a CR with unknown fields for CRD with no validation schema
  it("a kind without a schema accepts any field", async () => {
    const kind = await defineKind(cluster.api);
    expect(await apply(kind, "spec: { anything: 1 }")).toMatchObject({ code: 201 });
  });

  // Kubernetes: FieldValidation should create/apply a valid CR for CRD with validation schema
  it("a kind with a schema accepts its fields", async () => {
    const kind = await defineKind(cluster.api, {
      schema: { type: "object", properties: { spec: SPEC } },
    });
    expect(await apply(kind, "spec: { size: 1, color: red }")).toMatchObject({ code: 201 });
  });

  // Kubernetes: FieldValidation should create/apply an invalid CR with extra properties for CRD with validation schema
  it("a kind with a schema refuses a field that is not in it", async () => {
    const kind = await defineKind(cluster.api, {
      schema: { type: "object", properties: { spec: SPEC } },
    });
    const answer = await apply(kind, "extra: 1\nspec: { size: 1 }");
    expect(answer.code).toBeGreaterThanOrEqual(400);
    expect(answer.text).toContain(".extra: field not declared in schema");
  });

  // Kubernetes: FieldValidation should detect unknown metadata fields in both the root and embedded object of a CR
  it("unknown metadata fields are rejected, also in embedded objects", async () => {
    const embedded = {
      type: "object",
      "x-kubernetes-embedded-resource": true,
      properties: { metadata: { type: "object", properties: { name: text } } },
    };
    const kind = await defineKind(cluster.api, {
      schema: {
        type: "object",
        properties: { spec: { type: "object", properties: { inner: embedded } } },
      },
    });
    const inner = (metadata: string): string =>
      `spec: { inner: { apiVersion: a/v1, kind: Inner, metadata: { ${metadata} } } }`;
    const outside = await apply(kind, inner("name: x"), "\n  odd: 1");
    expect(outside.text).toContain(".metadata.odd: field not declared in schema");
    const inside = await apply(kind, inner("name: x, odd: 1"));
    expect(inside.text).toContain(".spec.inner.metadata.odd: field not declared in schema");
  });

  // Kubernetes: FieldValidation should detect duplicates in a CR when preserving unknown fields
  it("a duplicate field is rejected, whether it is known or not", async () => {
    const kind = await defineKind(cluster.api);
    const answer = await apply(kind, "spec:\n  odd: 1\n  odd: 2");
    expect(answer.code).toBe(400);
    expect(JSON.parse(answer.text).message).toContain('line 7: key "odd" already set in map');
  });

  /** Creates a deployment from text, because a JavaScript object cannot have duplicate fields. */
  async function createDeployment(metadata: string, spec: string): Promise<string> {
    const { name } = await cluster.api.namespace();
    const path = `/apis/apps/v1/namespaces/${name}/deployments?fieldValidation=Strict`;
    const template = {
      metadata: { labels: { app: "a" } },
      spec: { containers: [{ name: "main", image: "none" }] },
    };
    const body = `{ "apiVersion": "apps/v1", "kind": "Deployment",
      "metadata": { "name": "a"${metadata} },
      "spec": { "selector": { "matchLabels": { "app": "a" } }${spec}, "template": ${JSON.stringify(template)} } }`;
    const answer = await cluster.api.ask(path, { method: "POST", body });
    expect(answer.code).toBe(400);
    return JSON.parse(answer.text).message;
  }

  // Kubernetes: FieldValidation should detect unknown and duplicate fields of a typed object
  it("unknown and duplicate fields of a deployment are refused together", async () => {
    expect(await createDeployment("", ', "odd": 1, "replicas": 1, "replicas": 2')).toContain(
      'strict decoding error: unknown field "spec.odd", duplicate field "spec.replicas"',
    );
  });

  // Kubernetes: FieldValidation should detect unknown metadata fields of a typed object
  it("unknown metadata of a deployment is refused", async () => {
    expect(await createDeployment(', "odd": 1', "")).toContain(
      'strict decoding error: unknown field "metadata.odd"',
    );
  });
});
