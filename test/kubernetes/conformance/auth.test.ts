import { createPublicKey, verify, type webcrypto } from "node:crypto";
import { describe, expect, it } from "vitest";
import { expectLifecycle, replaceCurrent } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";

interface Review {
  readonly status: Readonly<Record<string, unknown>>;
}

describe.concurrent("service accounts and reviews", () => {
  const cluster = testCluster();

  /** Returns a token for a new service account, and the user name that the token authenticates. */
  async function newToken(): Promise<{ readonly token: string; readonly user: string }> {
    const { api } = cluster;
    const { name, path } = await api.namespace();
    await api.create(`${path}/serviceaccounts`, { metadata: { name: "worker" } });
    const { status } = await api.create<Review>(`${path}/serviceaccounts/worker/token`, {
      spec: { expirationSeconds: 600 },
    });
    return { token: String(status["token"]), user: `system:serviceaccount:${name}:worker` };
  }

  // Kubernetes: ServiceAccounts should create a serviceAccountToken and ensure a successful TokenReview
  it("a token review returns the token's service account", async () => {
    const { token, user } = await newToken();
    const reviews = "/apis/authentication.k8s.io/v1/tokenreviews";
    const { status } = await cluster.api.create<Review>(reviews, { spec: { token } });
    expect(status).toMatchObject({ authenticated: true, user: { username: user } });
  });

  // Kubernetes: ServiceAccounts ServiceAccountIssuerDiscovery should support OIDC discovery of service account issuer
  it("the token issuer can be discovered, and its keys verify tokens", async () => {
    const { token } = await newToken();
    const issuer = await cluster.api.get<Readonly<Record<string, string>>>(
      "/.well-known/openid-configuration",
    );
    const [head = "", claims = "", signature = ""] = token.split(".");
    const decode = (part: string): Readonly<Record<string, unknown>> =>
      JSON.parse(Buffer.from(part, "base64url").toString());
    expect(decode(claims)["iss"]).toBe(issuer["issuer"]);
    const { pathname } = new URL(issuer["jwks_uri"] ?? "");
    const { keys } = await cluster.api.get<{
      readonly keys: readonly (webcrypto.JsonWebKey & { kid: string })[];
    }>(pathname);
    const key = keys.find(({ kid }) => kid === decode(head)["kid"]);
    const isGenuine = verify(
      "sha256",
      Buffer.from(`${head}.${claims}`),
      // `dsaEncoding` applies only to elliptic-curve keys.
      { key: createPublicKey({ key: key ?? {}, format: "jwk" }), dsaEncoding: "ieee-p1363" },
      Buffer.from(signature, "base64url"),
    );
    expect(isGenuine).toBe(true);
  });

  // Kubernetes: ServiceAccounts should guarantee kube-root-ca.crt exist in any namespace
  it("every namespace has kube-root-ca.crt, which is restored after deletion or edits", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const map = `${path}/configmaps/kube-root-ca.crt`;
    type ConfigMap = { readonly data: Readonly<Record<string, string>> };
    const { data } = await api.waitUntil<ConfigMap>(map, () => true);
    expect(data["ca.crt"]).toContain("BEGIN CERTIFICATE");
    await api.remove(map);
    await api.waitUntil(map, () => true);
    await api.patch(map, { data: { "ca.crt": "", more: "1" } });
    await api.waitUntil<ConfigMap>(map, (object) => {
      expect(object.data).toEqual(data);
    });
  });

  // Kubernetes: ServiceAccounts should update a ServiceAccount
  it("a service account is updated", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const accounts = `${path}/serviceaccounts`;
    await api.create(accounts, { metadata: { name: "a" }, automountServiceAccountToken: false });
    await replaceCurrent(api, `${accounts}/a`, {}, { automountServiceAccountToken: true });
    expect(await api.get(`${accounts}/a`)).toMatchObject({ automountServiceAccountToken: true });
    await expectLifecycle(api, {
      path: accounts,
      sample: {},
      change: { automountServiceAccountToken: false },
    });
  });

  // Kubernetes: SubjectReview should support SubjectReview API operations
  it("access reviews report a subject's permissions, cluster-wide and in a namespace", async () => {
    const { api } = cluster;
    const { name, path } = await api.namespace();
    const user = `system:serviceaccount:${name}:default`;
    const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${name}/rolebindings`;
    await api.create(rbac, {
      metadata: { name: "view" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
      subjects: [{ kind: "ServiceAccount", name: "default", namespace: name }],
    });
    await api.waitUntil(`${path}/serviceaccounts/default`, () => true);
    const group = "/apis/authorization.k8s.io/v1";
    const attributes = { namespace: name, verb: "list", resource: "pods" };
    const review = async (at: string, spec: object): Promise<unknown> =>
      (await api.create<Review>(`${group}/${at}`, { spec })).status["allowed"];
    const local = `namespaces/${name}/localsubjectaccessreviews`;
    for (const at of ["subjectaccessreviews", local]) {
      expect(await review(at, { user, resourceAttributes: attributes })).toBe(true);
      const removing = { ...attributes, verb: "delete" };
      expect(await review(at, { user, resourceAttributes: removing })).toBe(false);
    }
    expect(await review("selfsubjectaccessreviews", { resourceAttributes: attributes })).toBe(true);
    const answer = await api.ask(`${group}/selfsubjectaccessreviews`, {
      method: "POST",
      body: { spec: { resourceAttributes: { ...attributes, verb: "delete" } } },
      headers: { "impersonate-user": user, "impersonate-group": "system:authenticated" },
    });
    expect(JSON.parse(answer.text)).toMatchObject({ status: { allowed: false } });
  });
});
