/** Several writes in one request to /sagong/transaction. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type SentRequest, type ServerFixture } from "./fixture.ts";
import { configMap, pod } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

interface InnerRequest {
  readonly method: string;
  readonly path: string;
  readonly contentType?: string;
  readonly body?: unknown;
}

function send(
  requests: readonly InnerRequest[],
  { query = "", ...more }: Omit<SentRequest, "path"> & { readonly query?: string } = {},
): Promise<Answer> {
  return server.send({
    method: "POST",
    path: `/sagong/transaction${query}`,
    body: { requests },
    ...more,
  });
}

const post = (path: string, body: unknown): InnerRequest => ({ method: "POST", path, body });
const namespace = (name: string): InnerRequest =>
  post("/api/v1/namespaces", { metadata: { name } });
const mapsOf = (name: string): string => `/api/v1/namespaces/${name}/configmaps`;

async function statusOf(path: string): Promise<number> {
  return (await server.send({ path })).status;
}

describe("a transaction", () => {
  it("stores all its objects at one version, including their new namespace", async () => {
    const answer = await send([
      namespace("one"),
      post(mapsOf("one"), configMap("a")),
      post("/api/v1/namespaces/one/pods", pod("p")),
    ]);
    expect(answer.status).toBe(200);
    const revision = String(at(answer.json(), "revision"));
    for (const path of ["/api/v1/namespaces/one", `${mapsOf("one")}/a`]) {
      const { metadata } = (await server.send({ path })).json();
      expect(metadata).toMatchObject({ resourceVersion: revision });
    }
    expect(answer.json()).toMatchObject({
      objects: [{ kind: "Namespace" }, { kind: "ConfigMap" }, { kind: "Pod" }],
    });
  });

  it("stores nothing if one object is rejected, and names that object", async () => {
    const answer = await send([
      namespace("two"),
      post(mapsOf("two"), configMap("a")),
      post(mapsOf("two"), configMap("Not_a_Name")),
    ]);
    expect(answer.status).toBe(422);
    expect(at(answer.json(), "details.causes")).toContainEqual(
      expect.objectContaining({ reason: "TransactionRequest", field: "requests[2]" }),
    );
    expect(await statusOf("/api/v1/namespaces/two")).toBe(404);
  });

  it("can also update and delete, and releases its allocations on failure", async () => {
    const service = (name: string): unknown => ({
      metadata: { name },
      spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30_777 }] },
    });
    const services = "/api/v1/namespaces/default/services";
    expect((await send([post(services, service("a")), post(services, service("b"))])).status).toBe(
      422,
    );
    await server.send({ method: "POST", path: mapsOf("default"), body: configMap("old") });
    const answer = await send([
      post(services, service("a")),
      {
        method: "PATCH",
        path: `${mapsOf("default")}/old`,
        contentType: "application/merge-patch+json",
        body: { data: { a: "2" } },
      },
      post(mapsOf("default"), configMap("new")),
      { method: "DELETE", path: `${mapsOf("default")}/new` },
    ]);
    expect(answer.status).toBe(200);
    expect((await server.send({ path: `${mapsOf("default")}/old` })).json()).toMatchObject({
      data: { a: "2" },
    });
    expect(await statusOf(`${mapsOf("default")}/new`)).toBe(404);
  });

  it("counts against quotas as a whole", async () => {
    await send([namespace("small")]);
    const quota = { metadata: { name: "few" }, spec: { hard: { "count/configmaps": "3" } } };
    const quotas = "/api/v1/namespaces/small/resourcequotas";
    await server.send({ method: "POST", path: quotas, body: quota });
    const status = { status: { hard: quota.spec.hard, used: { "count/configmaps": "1" } } };
    const headers = { "content-type": "application/merge-patch+json" };
    const path = `${quotas}/few/status`;
    await server.send({ method: "PATCH", path, headers, body: JSON.stringify(status) });
    const maps = (count: number): InnerRequest[] =>
      Array.from({ length: count }, (_, i) => post(mapsOf("small"), configMap(`m${i}`)));
    await expect.poll(async () => (await send(maps(3))).text).toContain("exceeded quota: few");
    expect((await server.send({ path: mapsOf("small") })).json()).toMatchObject({ items: [] });
    expect((await send(maps(2))).status).toBe(200);
  });

  it("counts its own and existing objects against a quota that it creates", async () => {
    await send([namespace("own"), post(mapsOf("own"), configMap("old"))]);
    const quotas = "/api/v1/namespaces/own/resourcequotas";
    const spec = (count: number) => ({ hard: { "count/configmaps": String(count) } });
    const quota = post(quotas, { metadata: { name: "few" }, spec: spec(3) });
    const maps = (names: string): InnerRequest[] =>
      names.split(" ").map((name) => post(mapsOf("own"), configMap(name)));
    for (const query of ["", "?dryRun=All"]) {
      const { text } = await send([quota, ...maps("a b c")], { query });
      expect(text).toContain("used: count/configmaps=3, limited: count/configmaps=3");
    }
    expect((await send([quota, ...maps("a b")])).status).toBe(200);
    const contentType = "application/merge-patch+json";
    const raise = { method: "PATCH", path: `${quotas}/few`, contentType, body: { spec: spec(4) } };
    expect((await send([raise, ...maps("c d")])).text).toContain("exceeded quota: few");
    expect((await send([raise, ...maps("c")])).status).toBe(200);
  });

  it("enforces a limit range and an admission policy that it creates, but not a new webhook", async () => {
    const limits = [{ type: "Container", default: { cpu: "1" } }];
    const range = post("/api/v1/namespaces/default/limitranges", {
      metadata: { name: "usual" },
      spec: { limits },
    });
    const admission = "/apis/admissionregistration.k8s.io/v1";
    const rules = [
      { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
    ];
    const hook = post(`${admission}/validatingwebhookconfigurations`, {
      metadata: { name: "later" },
      webhooks: [
        {
          name: "later.example.com",
          rules,
          clientConfig: { service: { namespace: "default", name: "later" } },
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
        },
      ],
    });
    const policy = post(`${admission}/validatingadmissionpolicies`, {
      metadata: { name: "never" },
      spec: {
        matchConstraints: { resourceRules: rules },
        validations: [{ expression: "false", message: "no pods here" }],
      },
    });
    const binding = post(`${admission}/validatingadmissionpolicybindings`, {
      metadata: { name: "never" },
      spec: { policyName: "never", validationActions: ["Deny"] },
    });
    const web = post("/api/v1/namespaces/default/pods", pod("web"));
    const query = "?dryRun=All";
    expect((await send([range, hook, web], { query })).json()).toMatchObject({
      objects: [{}, {}, { spec: { containers: [{ resources: { limits: { cpu: "1" } } }] } }],
    });
    expect((await send([policy, binding, web], { query })).text).toContain("no pods here");
  });

  it("cannot be sent to a history path", async () => {
    const body = { requests: [namespace("late")] };
    const answer = await server.send({
      method: "POST",
      path: "/sagong/at/1/sagong/transaction",
      body,
    });
    expect(answer.status).toBe(404);
    expect(await statusOf("/api/v1/namespaces/late")).toBe(404);
  });

  it("stores nothing in a dry run", async () => {
    const parts = [namespace("three"), post(mapsOf("three"), configMap("a"))];
    const answer = await send(parts, { query: "?dryRun=All" });
    expect(answer.status).toBe(200);
    expect(await statusOf("/api/v1/namespaces/three")).toBe(404);
  });

  it("requires permission for each object", async () => {
    const answer = await send([post(mapsOf("default"), configMap("hers"))], { as: "stranger" });
    expect(answer.status).toBe(403);
    expect(answer.text).toContain('User \\"jane\\" cannot create resource \\"configmaps\\"');
    expect((await send([namespace("x")], { as: "nobody" })).status).toBeGreaterThanOrEqual(401);
  });

  it.each([
    ["a body that is not JSON", "{", "the body is no JSON"],
    ["no requests", "{}", 'expected {"requests"'],
    [
      "a request without a path",
      '{"requests":[{"method":"POST"}]}',
      "requests[0]: expected method",
    ],
    [
      "more than a thousand requests",
      JSON.stringify({ requests: Array.from({ length: 1_001 }, () => namespace("a")) }),
      "expected at most 1000",
    ],
    ["a read", transactionBody("GET", "/api/v1/pods"), "cannot be a part of a transaction"],
    [
      "an eviction",
      transactionBody("POST", `/api/v1/namespaces/default/pods/p/eviction`),
      "cannot be a part",
    ],
    [
      "a nested transaction",
      transactionBody("POST", "/sagong/transaction"),
      "could not find the requested resource",
    ],
  ])("refuses %s", async (_what, body, why) => {
    const headers = { "content-type": "application/json" };
    const path = "/sagong/transaction";
    const answer = await server.send({ method: "POST", path, headers, body });
    expect(answer.status).toBeGreaterThanOrEqual(400);
    expect(answer.text).toContain(JSON.stringify(why).slice(1, -1));
  });
});

describe("a request for history", () => {
  it("is rejected by a server that keeps no history", async () => {
    const answer = await server.send({ path: "/sagong/at/10m/api/v1/pods" });
    expect(answer.status).toBe(501);
  });

  it("requires permission to read the current object", async () => {
    const path = "/sagong/history/api/v1/namespaces/default/configmaps/a";
    expect((await server.send({ path, as: "stranger" })).status).toBe(403);
  });
});

function transactionBody(method: string, path: string): string {
  return JSON.stringify({ requests: [{ method, path, body: {} }] });
}
