import type { AccessAttributes } from "@sagong/api";
import { ADMIN_ACCESS, type Authorizer, UnionAuthorizer } from "@sagong/api/access";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { describe, expect, it } from "vitest";
import { RbacPolicy } from "../authorization/rbac/rbac-policy.ts";
import { impersonate, type ImpersonationContext } from "./impersonation.ts";
import { createSentRequest, type SentRequestOptions } from "./testing/sent-request.ts";

const ADMIN = { name: "admin", groups: ["system:masters", "system:authenticated"] };
const ADA = { name: "ada", groups: ["system:authenticated"] };

type Headers = NonNullable<SentRequestOptions["headers"]>;
const sending = (headers: Headers) => createSentRequest({ headers });

describe("impersonate()", () => {
  it("is undefined if the request has no impersonation headers", () => {
    expect(
      impersonate(ADMIN, sending({ accept: "*/*" }), contextWith(ADMIN_ACCESS)),
    ).toBeUndefined();
  });

  it.each([
    [{ "impersonate-user": "ada" }, { name: "ada", groups: ["system:authenticated"] }],
    [
      { "impersonate-user": "ada", "impersonate-group": ["staff", "post"], "impersonate-uid": "7" },
      { name: "ada", groups: ["staff", "post", "system:authenticated"], uid: "7" },
    ],
    [
      { "impersonate-user": "ada", "impersonate-extra-example.com%2fscope": ["read", "write"] },
      {
        name: "ada",
        groups: ["system:authenticated"],
        extra: { "example.com/scope": ["read", "write"] },
      },
    ],
    [
      {
        "impersonate-user": "ada",
        "impersonate-group": ["cn=staff,ou=shop", "a,system:masters"],
        "impersonate-extra-note": "red, green",
      },
      {
        name: "ada",
        groups: ["cn=staff,ou=shop", "a,system:masters", "system:authenticated"],
        extra: { note: ["red, green"] },
      },
    ],
    [
      // UTF-8 bytes as one character each, which is how node:http provides headers.
      { "impersonate-user": "\u00c3\u00a5da", "impersonate-group": "\u00c3\u00a4rzte" },
      { name: "åda", groups: ["ärzte", "system:authenticated"] },
    ],
    [
      { "impersonate-user": "system:serviceaccount:shop:web" },
      {
        name: "system:serviceaccount:shop:web",
        groups: ["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"],
      },
    ],
    [
      { "impersonate-user": "system:anonymous" },
      { name: "system:anonymous", groups: ["system:unauthenticated"] },
    ],
    [
      { "impersonate-user": "eve", "impersonate-group": "system:unauthenticated" },
      { name: "eve", groups: ["system:unauthenticated"] },
    ],
  ])("impersonates the user in %j", async (headers, user) => {
    expect(await impersonate(ADMIN, sending(headers), contextWith(ADMIN_ACCESS))).toEqual({ user });
  });

  it("rejects callers without permission, and groups without a user", async () => {
    await expect(
      impersonate(ADA, sending({ "impersonate-user": "admin" }), contextWith(ADMIN_ACCESS)),
    ).rejects.toThrow(
      'users "admin" is forbidden: User "ada" cannot impersonate resource "users" in API group "" at the cluster scope',
    );
    expect(() =>
      impersonate(ADMIN, sending({ "impersonate-group": "staff" }), contextWith(ADMIN_ACCESS)),
    ).toThrow("without impersonating a user");
  });

  it("authorizes each group, uid and extra value in addition to the user", async () => {
    const verbs = ["impersonate"];
    const identities = "authentication.k8s.io";
    const authorizer = authorizerAllowing([
      { verbs, apiGroups: [""], resources: ["users"], resourceNames: ["bob"] },
      { verbs, apiGroups: [""], resources: ["groups"], resourceNames: ["staff"] },
      { verbs, apiGroups: [""], resources: ["serviceaccounts"] },
      { verbs, apiGroups: [identities], resources: ["userextras/scope"], resourceNames: ["read"] },
    ]);
    const as = async (headers: Headers) =>
      (
        await impersonate(
          ADA,
          sending({ "impersonate-user": "bob", ...headers }),
          contextWith(authorizer),
        )
      )?.user;
    expect(await as({ "impersonate-group": "staff" })).toMatchObject({ name: "bob" });
    expect(await as({ "impersonate-extra-scope": "read" })).toMatchObject({ name: "bob" });
    expect(await as({ "impersonate-user": "system:serviceaccount:shop:web" })).toBeDefined();
    for (const [headers, what] of [
      [{ "impersonate-user": "system:kube-scheduler" }, "users"],
      [{ "impersonate-group": ["staff", "system:masters"] }, "groups"],
      [{ "impersonate-uid": "7" }, "uids"],
      [{ "impersonate-extra-scope": ["read", "write"] }, "userextras/scope"],
      [{ "impersonate-extra-other": "read" }, "userextras/other"],
    ] as const)
      await expect(as(headers)).rejects.toThrow(`cannot impersonate resource "${what}"`);
  });
});

describe("impersonate() with constrained impersonation", () => {
  const PODS = { group: "", resource: "pods", namespace: "shop" };
  const LIST = { ...PODS, verb: "list" };
  const IDENTITIES = ["authentication.k8s.io"];
  const listAs = (mode: string): PolicyRule => ({
    verbs: [`impersonate-on:${mode}:list`],
    apiGroups: [""],
    resources: ["pods"],
  });
  const identity = (mode: string, ...resources: string[]): PolicyRule => ({
    verbs: [`impersonate:${mode}`],
    apiGroups: IDENTITIES,
    resources,
  });

  it.each([
    ["user-info", "users", { "impersonate-user": "bob" }, ["system:authenticated"]],
    [
      "serviceaccount",
      "serviceaccounts",
      { "impersonate-user": "system:serviceaccount:shop:web" },
      ["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"],
    ],
    [
      "arbitrary-node",
      "nodes",
      { "impersonate-user": "system:node:n1" },
      ["system:nodes", "system:authenticated"],
    ],
  ])("allows only the permitted requests in mode %s", async (mode, resource, headers, groups) => {
    const authorizer = authorizerAllowing([listAs(mode), identity(mode, resource)]);
    const as = async (attributes: AccessAttributes) =>
      impersonate(ADA, sending(headers), () => ({ authorizer, attributes }));
    expect(await as(LIST)).toEqual({
      user: { name: headers["impersonate-user"], groups },
      constraint: `impersonate:${mode}`,
    });
    await expect(as({ ...LIST, verb: "delete" })).rejects.toThrow(
      `User "ada" cannot impersonate-on:${mode}:delete resource "pods" in API group ""`,
    );
    const withoutIdentity = authorizerAllowing([listAs(mode)]);
    await expect(
      impersonate(ADA, sending(headers), () => ({ authorizer: withoutIdentity, attributes: LIST })),
    ).rejects.toThrow(`cannot impersonate:${mode} resource "${resource}"`);
  });

  it("lets a service account impersonate only the node that its pod runs on", async () => {
    const mode = "associated-node";
    const authorizer = authorizerAllowing([listAs(mode), identity(mode, "nodes")]);
    const agent = {
      name: "system:serviceaccount:shop:agent",
      groups: [],
      extra: { "authentication.kubernetes.io/node-name": ["n1"] },
    };
    const as = async (node: string) =>
      impersonate(agent, sending({ "impersonate-user": `system:node:${node}` }), () => ({
        authorizer,
        attributes: LIST,
      }));
    expect(await as("n1")).toMatchObject({
      user: { name: "system:node:n1", groups: ["system:nodes", "system:authenticated"] },
      constraint: "impersonate:associated-node",
    });
    await expect(as("n2")).rejects.toThrow("cannot impersonate-on:arbitrary-node:list");
  });

  it.each([{ "impersonate-group": "system:masters" }, { "impersonate-extra-scope": "read" }])(
    "never allows %j",
    async (headers) => {
      const all = identity("user-info", "users", "groups", "userextras/scope", "uids");
      const authorizer = authorizerAllowing([listAs("user-info"), all]);
      const attributes = LIST;
      const sent = { "impersonate-user": "bob", ...headers };
      await expect(
        impersonate(ADA, sending(sent), () => ({ authorizer, attributes })),
      ).rejects.toThrow("not allowed with rights for certain requests");
    },
  );
});

function contextWith(authorizer: Authorizer): () => ImpersonationContext {
  return () => ({ authorizer });
}

/** Returns an authorizer that grants the rules to Ada and to the account of an agent. */
function authorizerAllowing(rules: readonly PolicyRule[]): Authorizer {
  const policy = new RbacPolicy();
  const role = { metadata: { name: "double" } };
  const apiGroup = "rbac.authorization.k8s.io";
  policy.setRole(role.metadata, { ...role, rules });
  policy.setBinding(role.metadata, {
    ...role,
    roleRef: { apiGroup, kind: "ClusterRole", name: "double" },
    subjects: [
      { apiGroup, kind: "User", name: "ada" },
      { kind: "ServiceAccount", namespace: "shop", name: "agent" },
    ],
  });
  return new UnionAuthorizer([ADMIN_ACCESS, policy]);
}
