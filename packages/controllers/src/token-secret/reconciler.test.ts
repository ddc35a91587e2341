import { generateKeyPairSync, randomUUID } from "node:crypto";
import { ifFound, SECRETS, SERVICE_ACCOUNTS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { API_AUDIENCE, ServiceAccountTokens } from "@sagong/apiserver";
import { silentLogger } from "@sagong/base";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TokenSecretController } from "./reconciler.ts";

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const parts = { rootCa: () => "authority", openTokenKey: () => privateKey };
const ACCOUNT = { namespace: "default", name: "robot" };
const KEY = { namespace: "default", name: "robot-token" };

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new TokenSecretController(context, parts)],
  });
});
afterEach(() => cluster.close());

async function createFilledSecret(): Promise<Secret | undefined> {
  const annotations = { "kubernetes.io/service-account.name": "robot" };
  const type = "kubernetes.io/service-account-token";
  await cluster.client.create(SECRETS, { metadata: { ...KEY, annotations }, type });
  await cluster.elapse(100);
  return ifFound(cluster.client.get(SECRETS, KEY));
}

const textOf = (secret: Secret | undefined, key: string): string =>
  Buffer.from(secret?.data?.[key] ?? "", "base64").toString("utf8");

describe("TokenSecretController", () => {
  it("fills a secret with a token that is valid until the secret or the account is deleted", async () => {
    await cluster.client.create(SERVICE_ACCOUNTS, { metadata: ACCOUNT });
    const secret = await createFilledSecret();
    expect([textOf(secret, "ca.crt"), textOf(secret, "namespace")]).toEqual([
      "authority",
      "default",
    ]);
    const { client, clock } = cluster;
    const openKey = () => privateKey;
    const tokens = new ServiceAccountTokens({
      client,
      clock,
      logger: silentLogger,
      openKey,
      newUid: randomUUID,
    });
    const token = textOf(secret, "token");
    const userOf = async (audience = API_AUDIENCE) =>
      (await tokens.authenticate(token, [audience]))?.user.name;
    expect(await userOf()).toBe("system:serviceaccount:default:robot");
    // Kubernetes' controller manager deletes tokens that nobody has used for a year.
    const labels = {
      "kubernetes.io/legacy-token-last-used": timeText(clock.wallMs()).slice(0, 10),
    };
    expect((await client.get(SECRETS, KEY)).metadata.labels).toEqual(labels);
    await expect(userOf("vault")).rejects.toThrow("invalid for the target audiences");
    await client.delete(SERVICE_ACCOUNTS, ACCOUNT);
    await expect(userOf()).rejects.toThrow("does not match claim");
    await cluster.elapse(100);
    expect(await ifFound(client.get(SECRETS, KEY))).toBeUndefined();
  });

  it("issues a token that is rejected once its secret is marked invalid", async () => {
    await cluster.client.create(SERVICE_ACCOUNTS, { metadata: ACCOUNT });
    const token = textOf(await createFilledSecret(), "token");
    const { client, clock } = cluster;
    const labels = { "kubernetes.io/legacy-token-invalid-since": "2026-01-01" };
    await client.patch(SECRETS, KEY, { metadata: { labels } }, { type: "merge" });
    const dependencies = { client, clock, logger: silentLogger, newUid: randomUUID };
    const tokens = new ServiceAccountTokens({ ...dependencies, openKey: () => privateKey });
    await expect(tokens.authenticate(token, [])).rejects.toThrow("has been marked invalid");
  });

  it("deletes a secret whose account does not exist", async () => {
    expect(await createFilledSecret()).toBeUndefined();
  });
});
