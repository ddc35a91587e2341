import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";
import { pod, PODS } from "./objects.ts";

const ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
const REVIEWS = "/apis/authentication.k8s.io/v1/tokenreviews";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await post(ACCOUNTS, { metadata: { name: "ci" } });
});
afterAll(() => server.close());

const post = (path: string, body: unknown): Promise<Answer> =>
  server.send({ method: "POST", path, body });

const request = (spec: Tree = {}): Promise<Answer> => post(`${ACCOUNTS}/ci/token`, { spec });

const reviewToken = async (token: string, audiences: readonly string[] = []): Promise<Tree> =>
  (await post(REVIEWS, { spec: { token, audiences } })).json()["status"] as Tree; // The status is an object.

const listPods = (token: string): Promise<Answer> =>
  server.send({ path: PODS, as: "nobody", headers: { authorization: `Bearer ${token}` } });

describe("a token of a service account", () => {
  it("authenticates its account, which has no permissions without roles", async () => {
    const issued = (await request()).json();
    expect(issued).toMatchObject({
      kind: "TokenRequest",
      spec: {
        expirationSeconds: 3_600,
        audiences: ["https://kubernetes.default.svc.cluster.local"],
      },
    });
    const token = textAt(issued, "status.token");
    const refused = await listPods(token);
    expect(refused.json()).toMatchObject({
      code: 403,
      message:
        'pods is forbidden: User "system:serviceaccount:default:ci" cannot list resource "pods" in API group "" in the namespace "default"',
    });
    expect(await reviewToken(token)).toMatchObject({
      authenticated: true,
      user: {
        username: "system:serviceaccount:default:ci",
        groups: [
          "system:serviceaccounts",
          "system:serviceaccounts:default",
          "system:authenticated",
        ],
      },
    });
  });

  it("is valid only for its audience", async () => {
    const token = textAt((await request({ audiences: ["vault"] })).json(), "status.token");
    expect((await listPods(token)).status).toBe(401);
    expect(await reviewToken(token)).toEqual({
      user: {},
      error:
        '[invalid bearer token, token audiences ["vault"] is invalid for the target audiences ["https://kubernetes.default.svc.cluster.local"]]',
    });
    expect(await reviewToken("none")).toEqual({ user: {}, error: "invalid bearer token" });
    expect(await reviewToken(token, ["vault", "other"])).toMatchObject({ audiences: ["vault"] });
  });

  it("is rejected if it was modified", async () => {
    const token = textAt((await request()).json(), "status.token");
    const [head = "", , signature = ""] = token.split(".");
    const claims = Buffer.from(JSON.stringify({ sub: "system:admin" })).toString("base64url");
    const unsigned = Buffer.from(JSON.stringify({ alg: "none" })).toString("base64url");
    for (const forged of [`${head}.${claims}.${signature}`, `${unsigned}.${claims}.`, "a.b.c", "x"])
      expect((await listPods(forged)).status).toBe(401);
  });

  it("becomes invalid when its bound pod is deleted", async () => {
    await post(PODS, {
      ...pod("runner"),
      spec: { ...(pod("runner") as { spec: object }).spec, serviceAccountName: "ci" },
    });
    const boundObjectRef = { apiVersion: "v1", kind: "Pod", name: "runner" };
    const token = textAt((await request({ boundObjectRef })).json(), "status.token");
    expect(at(await reviewToken(token), "user.extra")).toMatchObject({
      "authentication.kubernetes.io/pod-name": ["runner"],
    });
    await server.send({ method: "DELETE", path: `${PODS}/runner?gracePeriodSeconds=0` });
    expect(await reviewToken(token)).toEqual({
      user: {},
      error: "[invalid bearer token, service account token has been invalidated]",
    });
  });

  it("becomes invalid when its account is deleted, even if the name is reused", async () => {
    await post(ACCOUNTS, { metadata: { name: "old" } });
    const token = textAt((await post(`${ACCOUNTS}/old/token`, {})).json(), "status.token");
    await server.send({ method: "DELETE", path: `${ACCOUNTS}/old` });
    await post(ACCOUNTS, { metadata: { name: "old" } });
    expect((await listPods(token)).status).toBe(401);
  });

  it("lasts at least ten minutes, and requires an existing account", async () => {
    expect(at((await request({ expirationSeconds: 60 })).json(), "message")).toContain(
      "spec.expirationSeconds: Invalid value: 60: may not specify a duration less than 10 minutes",
    );
    expect((await post(`${ACCOUNTS}/nobody/token`, {})).status).toBe(404);
  });
});

describe("a subject access review", () => {
  const GROUP = "/apis/authorization.k8s.io/v1";
  const resourceAttributes = { verb: "list", resource: "pods", namespace: "default" };

  it.each([
    [["system:masters"], true],
    [["developers"], false],
  ])("for the groups %j gives the same decision as the API server: %s", async (groups, allowed) => {
    const spec = { user: "jane", groups, resourceAttributes };
    for (const path of [
      `${GROUP}/subjectaccessreviews`,
      `${GROUP}/namespaces/default/localsubjectaccessreviews`,
    ])
      expect(at((await post(path, { spec })).json(), "status.allowed")).toBe(allowed);
  });

  it("is rejected if it has no attributes or targets another namespace", async () => {
    const nothing = await post(`${GROUP}/subjectaccessreviews`, { spec: { user: "jane" } });
    expect(at(nothing.json(), "message")).toContain(
      "exactly one of nonResourceAttributes or resourceAttributes must be specified",
    );
    const path = `${GROUP}/namespaces/default/localsubjectaccessreviews`;
    const spec = { user: "jane", resourceAttributes: { ...resourceAttributes, namespace: "b" } };
    expect(at((await post(path, { spec })).json(), "message")).toContain(
      'spec.resourceAttributes.namespace: Invalid value: "b": must match metadata.namespace',
    );
  });
});
