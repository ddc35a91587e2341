import { connect as connectTls } from "node:tls";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openServer, type ServerFixture, type SentRequest, type Tree } from "./fixture.ts";
import { CONFIG_MAPS, configMap, DEPLOYMENTS, deployment } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await server.send({ method: "POST", path: CONFIG_MAPS, body: configMap("known") });
});
afterAll(() => server.close());

function failure(code: number, reason: string, message: string, details?: Tree): Tree {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    reason,
    ...(details ? { details } : {}),
    code,
  };
}

async function expectRefusal(request: SentRequest): Promise<Tree> {
  const answer = await server.send(request);
  const status = answer.json();
  expect(answer.status).toBe(status["code"]);
  expect(answer.headers["content-type"]).toBe("application/json");
  return status;
}

describe.each([1, 2] as const)("refusals over HTTP/%d", (http) => {
  it("401: for an unknown token", async () => {
    const headers = { authorization: "Bearer unknown" };
    expect(await expectRefusal({ path: CONFIG_MAPS, as: "nobody", headers, http })).toEqual(
      failure(401, "Unauthorized", "Unauthorized"),
    );
  });

  it("403: for an anonymous user", async () => {
    expect(await expectRefusal({ path: CONFIG_MAPS, as: "nobody", http })).toEqual(
      failure(
        403,
        "Forbidden",
        'configmaps is forbidden: User "system:anonymous" cannot list resource "configmaps" in API group "" in the namespace "default"',
        { kind: "configmaps" },
      ),
    );
  });

  it("403: names user, verb, resource, group and namespace", async () => {
    expect(await expectRefusal({ path: `${CONFIG_MAPS}/x`, as: "stranger", http })).toEqual(
      failure(
        403,
        "Forbidden",
        'configmaps "x" is forbidden: User "jane" cannot get resource "configmaps" in API group "" in the namespace "default"',
        { name: "x", kind: "configmaps" },
      ),
    );
    expect(
      await expectRefusal({ path: "/apis/apps/v1/deployments", as: "stranger", http }),
    ).toEqual(
      failure(
        403,
        "Forbidden",
        'deployments.apps is forbidden: User "jane" cannot list resource "deployments" in API group "apps" at the cluster scope',
        { group: "apps", kind: "deployments" },
      ),
    );
    const status = await expectRefusal({
      path: "/api/v1/namespaces/default/pods/p/status",
      method: "PATCH",
      as: "stranger",
      http,
    });
    expect(status["message"]).toBe(
      'pods "p" is forbidden: User "jane" cannot patch resource "pods/status" in API group "" in the namespace "default"',
    );
    expect(await expectRefusal({ path: "/metrics", as: "stranger", http })).toEqual(
      failure(403, "Forbidden", 'forbidden: User "jane" cannot get path "/metrics"'),
    );
  });

  it("404: names the object", async () => {
    expect(await expectRefusal({ path: `${CONFIG_MAPS}/none`, http })).toEqual(
      failure(404, "NotFound", 'configmaps "none" not found', {
        name: "none",
        kind: "configmaps",
      }),
    );
    expect(await expectRefusal({ path: `${DEPLOYMENTS}/none`, method: "DELETE", http })).toEqual(
      failure(404, "NotFound", 'deployments.apps "none" not found', {
        name: "none",
        group: "apps",
        kind: "deployments",
      }),
    );
    const path = "/api/v1/namespaces/nowhere/configmaps";
    expect(await expectRefusal({ path, method: "POST", body: configMap("x"), http })).toEqual(
      failure(404, "NotFound", 'namespaces "nowhere" not found', {
        name: "nowhere",
        kind: "namespaces",
      }),
    );
  });

  it.each([
    ["POST", `${CONFIG_MAPS}/known`],
    ["PUT", CONFIG_MAPS],
    ["PATCH", CONFIG_MAPS],
    ["POST", "/api/v1/configmaps"],
    ["DELETE", "/api/v1/configmaps"],
    ["DELETE", "/api/v1/namespaces"],
    ["HEAD", "/api/v1/configmaps"],
    ["OPTIONS", CONFIG_MAPS],
    ["GET", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"],
    ["DELETE", "/api/v1/namespaces/default/pods/p/log"],
    ["POST", "/apis"],
  ])("405: %s %s", async (method, path) => {
    const headers = { "content-type": "application/merge-patch+json" };
    const body = method === "GET" || method === "HEAD" ? undefined : "{}";
    const answer = await server.send({ method, path, http, headers, body });
    expect(answer.status).toBe(405);
    const message = "the server does not allow this method on the requested resource";
    const text = JSON.stringify(failure(405, "MethodNotAllowed", message));
    expect(answer.text).toBe(method === "HEAD" ? "" : text);
  });

  it.each([
    ["/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", { spec: {} }],
    ["/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token: "x" } }],
    ["/api/v1/namespaces/default/bindings", { metadata: { name: "x" }, target: { name: "y" } }],
    ["/api/v1/namespaces/default/serviceaccounts/default/token", { spec: { audiences: [] } }],
  ])(
    "406: POST %s as a Table, unless the client also accepts another format",
    async (path, body) => {
      const table = "application/json;as=Table;v=v1;g=meta.k8s.io";
      const message =
        "only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf";
      const request = { method: "POST", path, body, http };
      expect(await expectRefusal({ ...request, headers: { accept: table } })).toEqual(
        failure(406, "NotAcceptable", message),
      );
      const accept = `${table},application/json`;
      const either = await server.send({ ...request, headers: { accept } });
      expect(either.status).not.toBe(406);
      expect(either.json()["kind"]).not.toBe("Table");
    },
  );

  it("406: if no accepted format is available", async () => {
    const headers = { accept: "image/png" };
    expect(await expectRefusal({ path: CONFIG_MAPS, headers, http })).toEqual(
      failure(
        406,
        "NotAcceptable",
        "only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf",
      ),
    );
  });

  it("409: for a name that is taken, and for an update of an older version", async () => {
    const body = configMap("known");
    expect(await expectRefusal({ method: "POST", path: CONFIG_MAPS, body, http })).toEqual(
      failure(409, "AlreadyExists", 'configmaps "known" already exists', {
        name: "known",
        kind: "configmaps",
      }),
    );
    const old = configMap("known", { metadata: { name: "known", resourceVersion: "1" } });
    expect(
      await expectRefusal({ method: "PUT", path: `${CONFIG_MAPS}/known`, body: old, http }),
    ).toEqual(
      failure(
        409,
        "Conflict",
        'Operation cannot be fulfilled on configmaps "known": the object has been modified; please apply your changes to the latest version and try again',
        { name: "known", kind: "configmaps" },
      ),
    );
    const options = { preconditions: { uid: "another" } };
    const deletion = await expectRefusal({
      method: "DELETE",
      path: `${CONFIG_MAPS}/known`,
      body: options,
      http,
    });
    expect(deletion["reason"]).toBe("Conflict");
    expect(String(deletion["message"])).toContain(
      "the UID in the precondition (another) does not match the UID in record (",
    );
  });

  it("415: for a body or a patch with an unknown media type", async () => {
    const headers = { "content-type": "text/plain" };
    expect(
      await expectRefusal({ method: "POST", path: CONFIG_MAPS, body: "x", headers, http }),
    ).toEqual(
      failure(
        415,
        "UnsupportedMediaType",
        "the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf",
      ),
    );
    const patch = { method: "PATCH", path: `${CONFIG_MAPS}/known`, body: "{}", http };
    const json = { "content-type": "application/json" };
    expect((await expectRefusal({ ...patch, headers: json }))["message"]).toBe(
      "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/strategic-merge-patch+json, application/apply-patch+yaml",
    );
    const apply = { "content-type": "application/apply-patch+yaml" };
    expect(await expectRefusal({ ...patch, headers: apply })).toMatchObject({
      code: 422,
      message:
        'PatchOptions.meta.k8s.io "" is invalid: fieldManager: Required value: is required for apply patch',
    });
  });

  it("422: with one cause per error, each with its field", async () => {
    const broken = deployment("Web", { replicas: -1, selector: { matchLabels: { app: "other" } } });
    const status = await expectRefusal({ method: "POST", path: DEPLOYMENTS, body: broken, http });
    expect(status).toMatchObject({
      code: 422,
      reason: "Invalid",
      details: {
        name: "Web",
        group: "apps",
        kind: "Deployment",
        causes: [
          { reason: "FieldValueInvalid", field: "metadata.name" },
          {
            reason: "FieldValueInvalid",
            field: "spec.replicas",
            message: "Invalid value: -1: must be greater than or equal to 0",
          },
          { reason: "FieldValueInvalid", field: "spec.template.metadata.labels" },
        ],
      },
    });
    expect(String(status["message"])).toMatch(
      /^Deployment\.apps "Web" is invalid: \[metadata\.name: Invalid value: "Web": a lowercase RFC 1123 subdomain must consist of .*, spec\.replicas: Invalid value: -1: must be greater than or equal to 0, spec\.template\.metadata\.labels: Invalid value: \{"app":"Web"\}: `selector` does not match template `labels`\]$/,
    );
  });
});

describe("invalid URLs", () => {
  it.each([
    ["//", 404],
    ["/api/v1/namespaces/default/configmaps/%zz", 400],
    ["/api/v1/namespaces/default/configmaps/%2e%2e", 400],
    ["/api/v1/namespaces/default/configmaps/..", 400],
    ["/api/v1/namespaces/default/configmaps/a%2Fb", 400],
    ["/api/v1/namespaces/default%2Fother/configmaps/a", 400],
    ["/api/v1/namespaces/default/configmaps/__proto__", 404],
    ["/apis/constructor/__proto__/toString", 404],
  ])("%s is refused with a Status", async (path, code) => {
    for (const method of ["GET", "DELETE"])
      expect(await expectRefusal({ path, method })).toMatchObject({ kind: "Status", code });
    // The namespace still exists, so no path was normalized to that of another object.
    expect((await server.send({ path: "/api/v1/namespaces/default" })).status).toBe(200);
  });

  it("a request target that is not a URL does not crash the server", async () => {
    for (const target of ["//", "*", "http://", "?", "%", "/api/v1/namespaces/\u00e9"]) {
      const socket = connectTls({ host: "127.0.0.1", port: server.port, ...server.tls });
      await once(socket, "secureConnect");
      socket.write(`GET ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`, "latin1");
      const chunks: Buffer[] = [];
      for await (const chunk of socket) chunks.push(chunk as Buffer); // Without an encoding, chunks are buffers.
      expect(Buffer.concat(chunks).toString()).toMatch(/^HTTP\/1\.1 4\d\d /);
    }
    expect((await server.send({ path: "/readyz" })).status).toBe(200);
  });
});

describe("headers", () => {
  it("echoes or generates the Audit-Id, and forbids caching", async () => {
    const headers = { "audit-id": "mine" };
    const answer = await server.send({ path: "/api/v1/namespaces", headers });
    expect(answer.headers["audit-id"]).toBe("mine");
    expect(answer.headers["cache-control"]).toBe("no-cache, private");
    const other = await server.send({ path: "/api/v1/namespaces" });
    expect(other.headers["audit-id"]).toMatch(/^[0-9a-f-]{36}$/);
  });
});
