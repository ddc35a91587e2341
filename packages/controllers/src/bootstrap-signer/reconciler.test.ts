import { createHmac } from "node:crypto";
import { CONFIG_MAPS, ifFound, NAMESPACES, SECRETS } from "@sagong/api";
import { BootstrapTokenAuthenticator } from "@sagong/apiserver";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { BootstrapTokenCleaner } from "../bootstrap-token-cleaner/reconciler.ts";
import { BootstrapSigner } from "./reconciler.ts";

const TOKEN = "07401b.f395accd246ae52d";
const KEY = { namespace: "kube-system", name: "bootstrap-token-07401b" };
const INFO = { namespace: "kube-public", name: "cluster-info" };

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      for (const name of ["kube-system", "kube-public"])
        await client.create(NAMESPACES, { metadata: { name } });
    },
    controllers: (context) => [new BootstrapSigner(context), new BootstrapTokenCleaner(context)],
  });
});
afterEach(() => cluster.close());

async function makeToken(more: Readonly<Record<string, string>> = {}): Promise<void> {
  const stringData = {
    "token-id": "07401b",
    "token-secret": "f395accd246ae52d",
    "usage-bootstrap-authentication": "true",
    "usage-bootstrap-signing": "true",
    ...more,
  };
  const type = "bootstrap.kubernetes.io/token";
  await cluster.client.create(SECRETS, { metadata: KEY, type, stringData });
  await cluster.elapse(100);
}

async function userOf(token: string): Promise<unknown> {
  const { client, clock } = cluster;
  return new BootstrapTokenAuthenticator({ client, clock }).authenticate(token);
}

describe("a bootstrap token", () => {
  it("signs cluster-info while it exists", async () => {
    const data = { kubeconfig: "apiVersion: v1", other: "x" };
    await cluster.client.create(CONFIG_MAPS, { metadata: INFO, data });
    await makeToken();
    const signed = (await cluster.client.get(CONFIG_MAPS, INFO)).data ?? {};
    const [head = "", payload, signature] = (signed["jws-kubeconfig-07401b"] ?? "").split(".");
    expect(JSON.parse(Buffer.from(head, "base64url").toString("utf8"))).toEqual({
      alg: "HS256",
      kid: "07401b",
    });
    const content = Buffer.from(data.kubeconfig).toString("base64url");
    const hash = createHmac("sha256", "f395accd246ae52d").update(`${head}.${content}`);
    expect([payload, signature]).toEqual(["", hash.digest("base64url")]);
    await cluster.client.delete(SECRETS, KEY);
    await cluster.elapse(100);
    expect((await cluster.client.get(CONFIG_MAPS, INFO)).data).toEqual(data);
  });

  it("authenticates its user until it expires, and is then deleted", async () => {
    const endMs = cluster.clock.wallMs() + 60_000;
    await makeToken({
      expiration: new Date(endMs).toISOString(),
      "auth-extra-groups": "system:bootstrappers:workers",
    });
    expect(await userOf(TOKEN)).toEqual({
      name: "system:bootstrap:07401b",
      groups: ["system:bootstrappers", "system:bootstrappers:workers", "system:authenticated"],
    });
    expect(await userOf("07401b.0000000000000000")).toBeUndefined();
    expect(await userOf("000000.f395accd246ae52d")).toBeUndefined();
    await cluster.elapse(61_000);
    expect(await userOf(TOKEN)).toBeUndefined();
    expect(await ifFound(cluster.client.get(SECRETS, KEY))).toBeUndefined();
  });

  it.each([
    { "usage-bootstrap-authentication": "false" },
    { "auth-extra-groups": "system:masters" },
    { expiration: "soon" },
  ])("with %j is rejected", async (data) => {
    await makeToken(data);
    expect(await userOf(TOKEN)).toBeUndefined();
  });
});
