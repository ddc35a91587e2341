import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, openServer, type ServerFixture, textAt } from "./fixture.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
const MAPS = "/api/v1/namespaces/default/configmaps";

/** Grants rights to jane, who sends requests with `as: "stranger"`. */
async function grant(name: string, rule: object): Promise<void> {
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name };
  const subjects = [{ kind: "User", name: "jane", apiGroup: "rbac.authorization.k8s.io" }];
  for (const [part, body] of [
    ["roles", { metadata: { name }, rules: [{ apiGroups: [""], ...rule }] }],
    ["rolebindings", { metadata: { name }, roleRef, subjects }],
  ] as const) {
    const answer = await server.send({ method: "POST", path: `${RBAC}/${part}`, body });
    expect(answer.status).toBe(201);
  }
}

const messageOf = (answer: Answer): string => textAt(answer.json(), "message");
const cannotCreate = 'User "jane" cannot create resource "configmaps" in API group ""';

describe("a user who may update objects but not create them", () => {
  beforeAll(() => grant("editors", { resources: ["configmaps"], verbs: ["update", "patch"] }));

  it("cannot create an object by server-side apply", async () => {
    const headers = { "content-type": "application/apply-patch+yaml" };
    const apply = (name: string): Promise<Answer> =>
      server.send({
        method: "PATCH",
        path: `${MAPS}/${name}?fieldManager=jane`,
        as: "stranger",
        headers,
        body: JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }),
      });
    const refused = await apply("new");
    expect([refused.status, messageOf(refused)]).toEqual([
      403,
      expect.stringContaining(cannotCreate),
    ]);
    await server.send({ method: "POST", path: MAPS, body: { metadata: { name: "there" } } });
    expect((await apply("there")).status).toBe(200);
  });

  it("cannot create an object by PUT, even for kinds that allow creation by PUT", async () => {
    await grant("keepers", {
      resources: ["leases"],
      apiGroups: ["coordination.k8s.io"],
      verbs: ["update"],
    });
    const answer = await server.send({
      method: "PUT",
      path: "/apis/coordination.k8s.io/v1/namespaces/default/leases/new",
      as: "stranger",
      body: { metadata: { name: "new" }, spec: {} },
    });
    expect([answer.status, messageOf(answer)]).toEqual([
      403,
      expect.stringContaining('cannot create resource "leases"'),
    ]);
  });
});

it("exec over a WebSocket needs the create permission, although it is a GET", async () => {
  await grant("readers", { resources: ["pods/exec"], verbs: ["get"] });
  const answer = await server.send({
    path: "/api/v1/namespaces/default/pods/web/exec?command=true",
    as: "stranger",
    headers: {
      connection: "Upgrade",
      upgrade: "websocket",
      "sec-websocket-version": "13",
      "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==",
      "sec-websocket-protocol": "v5.channel.k8s.io",
    },
  });
  expect([answer.status, messageOf(answer)]).toEqual([
    403,
    expect.stringContaining('cannot create resource "pods/exec"'),
  ]);
});
