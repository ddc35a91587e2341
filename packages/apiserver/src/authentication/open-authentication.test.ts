import { generateKeyPairSync, randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SERVICE_ACCOUNTS } from "@sagong/api";
import { silentLogger, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { webhookServer } from "@sagong/fixtures/webhook-server";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { createLocalJWKSet, jwtVerify } from "jose";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { AuthenticationOptions } from "./authentication-options.ts";
import { openAuthentication } from "./open-authentication.ts";
import { JWKS_PATH, OPENID_CONFIGURATION_PATH, openIdDocument } from "./openid-documents.ts";
import { createSentRequest } from "./testing/sent-request.ts";

const clock = realClock();
const pkiDir = mkdtempSync(join(tmpdir(), "sagong-authentication-"));
let cluster: MemoryCluster;
let clusterCa = "";
beforeAll(async () => {
  cluster = await openMemoryCluster({ clock });
  clusterCa = (await openPki(pkiDir, { clock })).ca;
  await cluster.client.create(SERVICE_ACCOUNTS, { metadata: ACCOUNT });
});
afterAll(async () => {
  await cluster.close();
  rmSync(pkiDir, { recursive: true });
});

const ACCOUNT = { namespace: "default", name: "ci" };

const open = (options: AuthenticationOptions = {}, others: object = {}) =>
  openAuthentication(options, {
    client: cluster.client,
    clock,
    logger: silentLogger,
    newUid: randomUUID,
    pkiDir,
    clusterCa,
    ...others,
  });

const pem = () =>
  generateKeyPairSync("ec", { namedCurve: "P-256" })
    .privateKey.export({ type: "pkcs8", format: "pem" })
    .toString();

describe("tokens of service accounts", () => {
  it("stay valid during a rotation of key and issuer", async () => {
    const [old, key] = [pem(), pem()];
    const before = await open({
      serviceAccounts: { issuers: ["https://old"], signingKey: old, maxTokenSeconds: 7_200 },
    });
    const { status, spec } = await before.tokens.issue(ACCOUNT, {
      metadata: {},
      spec: { expirationSeconds: 90_000 },
    });
    expect(spec).toMatchObject({ audiences: ["https://old"], expirationSeconds: 7_200 });
    const token = status?.token ?? "";
    const after = await open({
      serviceAccounts: { issuers: ["https://new", "https://old"], signingKey: key, keys: [old] },
    });
    expect(await after.tokens.authenticate(token, [])).toMatchObject({
      user: { name: "system:serviceaccount:default:ci" },
    });
    const later = await open({
      serviceAccounts: { issuers: ["https://new"], signingKey: key, keys: [old] },
    });
    await expect(later.tokens.authenticate(token, ["https://old"])).rejects.toThrow(
      'issuer "https://old" is invalid',
    );
    const last = await open({ serviceAccounts: { issuers: ["https://old"], signingKey: key } });
    expect(await last.tokens.authenticate(token, [])).toBeUndefined();
  });

  it("can be verified by third parties with the published keys", async () => {
    const { tokens, openId } = await open({ serviceAccounts: { issuers: ["https://here"] } });
    const options = { ...openId, address: "10.0.0.1:6443" };
    const configuration = openIdDocument(OPENID_CONFIGURATION_PATH, options);
    expect(JSON.parse(configuration?.body ?? "")).toEqual({
      issuer: "https://here",
      jwks_uri: "https://10.0.0.1:6443/openid/v1/jwks",
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: ["ES256"],
    });
    const keys = createLocalJWKSet(JSON.parse(openIdDocument(JWKS_PATH, options)?.body ?? ""));
    const { status } = await tokens.issue(ACCOUNT, {
      metadata: {},
      spec: { audiences: ["vault"] },
    });
    const { payload } = await jwtVerify(status?.token ?? "", keys, { audience: "vault" });
    expect(payload).toMatchObject({ iss: "https://here", sub: "system:serviceaccount:default:ci" });
    expect(openIdDocument(JWKS_PATH, { ...options, issuer: "kubernetes" })).toBeUndefined();
  });
});

describe("a token webhook", () => {
  it("identifies the token's user, and its answer is cached", async () => {
    const server = await webhookServer((question) => {
      const { spec } = question as { spec: { token: string } };
      if (spec.token !== "good") return { status: { authenticated: false, error: "unknown here" } };
      return { status: { authenticated: true, user: { username: "ada", groups: ["staff"] } } };
    });
    const path = join(pkiDir, "webhook");
    const { url = "", caBundle = "" } = server.client;
    const caData = Buffer.from(caBundle, "base64").toString("utf8");
    const parts = { path, objectServer: undefined, namespace: "", skipTlsVerify: false };
    const pair = { certData: undefined, keyData: undefined, token: undefined };
    const { authenticator, tokens } = await open({
      webhook: {
        server: { ...parts, ...pair, server: url, caData },
        version: "v1",
        cacheTtlMs: 60_000,
      },
    });
    const headers = { authorization: "Bearer good" };
    for (let i = 0; i < 3; i++)
      expect(await authenticator.authenticate(createSentRequest({ headers }))).toEqual({
        name: "ada",
        groups: ["staff", "system:authenticated"],
      });
    expect(server.asked).toHaveLength(1);
    await expect(tokens.authenticate("bad", [])).rejects.toThrow("unknown here");
    expect(await tokens.authenticate("good", ["vault"])).toBeUndefined();
    await server.close();
  });
});

describe("openAuthentication()", () => {
  it("reads the anonymous paths, and rejects anonymous settings that are configured twice", async () => {
    const configurationFile = join(pkiDir, "authentication.yaml");
    const write = (text: string) => {
      writeFileSync(configurationFile, `apiVersion: apiserver.config.k8s.io/v1\n${text}`);
      return open({ configurationFile });
    };
    const { authenticator } = await write(
      "kind: AuthenticationConfiguration\nanonymous: {enabled: true, conditions: [{path: /livez}]}",
    );
    expect(await authenticator.authenticate(createSentRequest({ url: "/livez" }))).toMatchObject({
      name: "system:anonymous",
    });
    await expect(authenticator.authenticate(createSentRequest({ url: "/api" }))).rejects.toThrow(
      "Unauthorized",
    );
    await expect(open({ configurationFile, anonymous: true })).rejects.toThrow(
      "--anonymous-auth flag cannot be set",
    );
    await expect(write("kind: Other")).rejects.toThrow("expected kind AuthenticationConfiguration");
    await expect(write("kind: AuthenticationConfiguration\njwt: [{isuer: {}}]")).rejects.toThrow(
      'strict decoding error: unknown field "jwt[0].isuer"',
    );
    await expect(write("kind: AuthenticationConfiguration\njwt: [{}]")).rejects.toThrow(
      "invalid authentication configuration: [jwt[0].issuer.url: Required value, ",
    );
  });

  it("reloads its configuration, and keeps the old one while the file is invalid", async () => {
    const configurationFile = join(pkiDir, "changing.yaml");
    const write = (text: string) =>
      writeFileSync(
        configurationFile,
        `apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n${text}`,
      );
    const still = new VirtualClock();
    const errors: string[] = [];
    const logger = { ...silentLogger, error: (text: string) => void errors.push(text) };
    write("anonymous: {enabled: true, conditions: [{path: /livez}]}");
    const opened = await open({ configurationFile }, { clock: still, logger });
    const isLetIn = (url: string) =>
      opened.authenticator.authenticate(createSentRequest({ url })).then(
        () => true,
        () => false,
      );
    const afterReload =
      <T>(look: () => T) =>
      () => {
        still.advance(5_000);
        return look();
      };
    write("anonymous: {enabled: true, conditions: [{path: /readyz}]}");
    await expect.poll(afterReload(() => isLetIn("/readyz"))).toBe(true);
    expect(await isLetIn("/livez")).toBe(false);
    write("jwt: [{}]");
    await expect
      .poll(afterReload(() => errors))
      .toEqual(["the authentication configuration stays as it was"]);
    expect(await isLetIn("/readyz")).toBe(true);
    opened.close();
  });

  it("rejects a request header CA that overlaps with the client CA", async () => {
    const requestHeader = {
      clientCa: clusterCa,
      allowedNames: [],
      usernameHeaders: ["x-remote-user"],
      uidHeaders: [],
      groupHeaders: [],
      extraHeaderPrefixes: [],
    };
    await expect(open({ requestHeader })).rejects.toThrow("contain overlapping certificates");
  });
});
