import { generateKeyPairSync, type KeyObject, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { exportJWK, SignJWT } from "jose";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { JwtAuthenticator } from "./authentication-configuration.ts";
import { configurationErrors } from "./check-configuration.ts";
import { JwtTokenAuthenticator } from "./jwt-authenticator.ts";
import { SIGNING_ALGORITHMS } from "./signing-algorithms.ts";

const DAY_SECONDS = 86_400;
const clock = realClock();
const newKey = () => generateKeyPairSync("ec", { namedCurve: "P-256" });
let keys = [{ id: "1", ...newKey() }];
let asked = 0;
let url = "";
let ca = "";
let provider: Server;

beforeAll(async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-oidc-"));
  const pki = await openPki(dir, { clock });
  rmSync(dir, { recursive: true });
  ca = pki.ca;
  provider = createServer(pki.apiServer, async (request, response) => {
    if (request.url === "/.well-known/openid-configuration") {
      response.end(JSON.stringify({ issuer: url, jwks_uri: `${url}/keys` }));
      return;
    }
    asked++;
    const all = keys.map(async ({ id, publicKey }) => ({
      ...(await exportJWK(publicKey)),
      kid: id,
    }));
    response.end(JSON.stringify({ keys: await Promise.all(all) }));
  });
  provider.listen(0, "127.0.0.1");
  await once(provider, "listening");
  url = `https://127.0.0.1:${(provider.address() as AddressInfo).port}`;
});
afterAll(() => {
  provider.closeAllConnections();
  provider.close();
});

const CLAIMS = {
  sub: "7",
  email: "ada@example.com",
  email_verified: true,
  groups: ["dev"],
  jti: "j",
};

function tokenOf(
  claims: Record<string, unknown> & { exp?: number } = {},
  key: { id: string; privateKey: KeyObject } = keys[0]!,
) {
  return new SignJWT({ ...CLAIMS, ...claims })
    .setProtectedHeader({ alg: "ES256", kid: key.id })
    .setIssuer(url)
    .setAudience("kubectl")
    .setExpirationTime(claims.exp ?? "1h")
    .sign(key.privateKey);
}

function rulesOf(rules: Partial<JwtAuthenticator> = {}): JwtAuthenticator {
  const claimMappings = {
    username: { claim: "email", prefix: "oidc:" },
    groups: { claim: "groups", prefix: "oidc:" },
  };
  const issuer = { url, certificateAuthority: ca, audiences: ["kubectl"] };
  return { issuer, claimMappings, ...rules };
}

const tokensOf = (rules?: Partial<JwtAuthenticator>) =>
  new JwtTokenAuthenticator({ rules: rulesOf(rules), algorithms: SIGNING_ALGORITHMS }, { clock });

describe("JwtTokenAuthenticator", () => {
  it("authenticates a user by the claims that the issuer has signed", async () => {
    expect(await tokensOf().authenticate(await tokenOf())).toEqual({
      name: "oidc:ada@example.com",
      groups: ["oidc:dev"],
      extra: { "authentication.kubernetes.io/credential-id": ["JTI=j"] },
    });
  });

  it("fetches a new key once, and rejects an unknown key", async () => {
    const tokens = tokensOf();
    await tokens.authenticate(await tokenOf());
    const stranger = await tokenOf({}, { id: "x", ...newKey() });
    const before = asked;
    const answers = await Promise.allSettled([
      tokens.authenticate(stranger),
      tokens.authenticate(stranger),
    ]);
    expect(answers.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    expect(asked - before).toBeLessThan(2);
    keys = [{ id: randomUUID(), ...newKey() }];
    const token = await tokenOf();
    const name = () => tokens.authenticate(token).then((user) => user?.name, String);
    await expect.poll(name, { timeout: 10_000 }).toBe("oidc:ada@example.com");
  });

  it("keeps using cached keys while the issuer does not respond", async () => {
    const tokens = tokensOf();
    const token = await tokenOf({ exp: Math.round(clock.wallMs() / 1_000) + 10 * DAY_SECONDS });
    await tokens.authenticate(token);
    const before = asked;
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + DAY_SECONDS * 1_000 });
    try {
      expect(await tokens.authenticate(token)).toMatchObject({ name: "oidc:ada@example.com" });
    } finally {
      vi.useRealTimers();
    }
    expect(asked).toBe(before);
  });

  it("accepts a new key that reuses the previous key's ID", async () => {
    const tokens = tokensOf();
    await tokens.authenticate(await tokenOf());
    keys = [{ id: keys[0]!.id, ...newKey() }];
    const token = await tokenOf();
    const name = () => tokens.authenticate(token).then((user) => user?.name, String);
    await expect.poll(name, { timeout: 10_000 }).toBe("oidc:ada@example.com");
  });

  it.each([
    [{ groups: null }, []],
    [{ groups: ["dev", null] }, ["oidc:dev"]],
    [{ groups: "ops" }, ["oidc:ops"]],
  ])("reads the groups of %j", async (claims, groups) => {
    const claimMappings = { ...rulesOf().claimMappings, uid: { claim: "id" } };
    const token = await tokenOf({ id: null, ...claims });
    const user = await tokensOf({ claimMappings }).authenticate(token);
    expect([user?.groups, user?.uid]).toEqual([groups, undefined]);
  });

  it.each([
    [{ email_verified: false }, "oidc: email not verified"],
    [{ email: 5 }, 'oidc: parse username claims "email": it is no string'],
    [{ groups: { a: 1 } }, 'oidc: parse groups claim "groups": expected a string'],
    [{ exp: 1 }, "token is expired"],
    [{ aud: "other" }, 'expected audience in ["kubectl"] got ["other"]'],
  ])("refuses the claims %j", async (claims, why) => {
    const key = keys[0]!;
    const all = {
      ...CLAIMS,
      iss: url,
      aud: "kubectl",
      exp: clock.wallMs() / 1_000 + 60,
      ...claims,
    };
    const token = await new SignJWT(all)
      .setProtectedHeader({ alg: "ES256", kid: key.id })
      .sign(key.privateKey);
    await expect(tokensOf().authenticate(token)).rejects.toThrow(why);
  });

  it("ignores other issuers' tokens and strings that are not JWTs", async () => {
    const other = await new SignJWT({ iss: "https://other" })
      .setProtectedHeader({ alg: "ES256" })
      .sign(keys[0]!.privateKey);
    for (const token of [other, "abcdef.0123456789abcdef", "a.b.c", "x"])
      expect(await tokensOf().authenticate(token)).toBeUndefined();
  });

  it("maps claims and validates users with CEL expressions", async () => {
    const rules = {
      claimMappings: {
        username: { expression: 'claims.email_verified ? "mail:" + claims.email : ""' },
        groups: { expression: 'claims.groups.map(g, "team:" + g)' },
        uid: { expression: "claims.sub" },
        extra: [{ key: "example.com/tenant", valueExpression: 'claims.?tenant.orValue("none")' }],
      },
      claimValidationRules: [
        { expression: "claims.exp - claims.iat <= 86400", message: "too long" },
        { claim: "sub", requiredValue: "7" },
      ],
      userValidationRules: [
        { expression: "!user.username.startsWith('system:')", message: "reserved" },
        { expression: "user.groups.all(g, g != 'team:out')", message: "is out" },
      ],
    };
    expect(configurationErrors({ jwt: [rulesOf(rules)] }, [])).toEqual([]);
    const iat = Math.floor(clock.wallMs() / 1_000);
    expect(await tokensOf(rules).authenticate(await tokenOf({ iat }))).toEqual({
      name: "mail:ada@example.com",
      groups: ["team:dev"],
      uid: "7",
      extra: {
        "authentication.kubernetes.io/credential-id": ["JTI=j"],
        "example.com/tenant": ["none"],
      },
    });
    const out = await tokenOf({ iat, groups: ["out"] });
    await expect(tokensOf(rules).authenticate(out)).rejects.toThrow("failed: is out");
    await expect(tokensOf(rules).authenticate(await tokenOf({ iat: 1 }))).rejects.toThrow(
      "failed: too long",
    );
  });
});

describe("configurationErrors()", () => {
  it("reports each invalid field with Kubernetes' message", () => {
    const jwt = {
      issuer: { url: "http://a", audiences: ["a", "b"] },
      claimMappings: {
        username: { expression: "claims.email" },
        groups: { claim: "groups" },
        extra: [{ key: "k8s.io/a", valueExpression: "claims." }],
      },
      userValidationRules: [{ expression: "user.username" + ' + "a"' }],
    };
    const errors = configurationErrors({ jwt: [jwt], anonymous: undefined }, ["http://a"]);
    expect(errors).toEqual([
      'jwt[0].issuer.url: Invalid value: "http://a": URL must not overlap with disallowed issuers: [http://a]',
      'jwt[0].issuer.url: Invalid value: "http://a": URL scheme must be https',
      'jwt[0].issuer.audienceMatchPolicy: Invalid value: "": audienceMatchPolicy must be MatchAny for multiple audiences',
      "jwt[0].claimMappings.groups.prefix: Required value: prefix is required when claim is set. It can be set to an empty string to disable prefixing",
      'jwt[0].claimMappings.extra[0].key: Invalid value: "k8s.io/a": k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use',
      expect.stringContaining("jwt[0].claimMappings.extra[0].valueExpression: Invalid value"),
      expect.stringContaining(
        "claims.email_verified must be used in claimMappings.username.expression",
      ),
      expect.stringContaining("jwt[0].userValidationRules[0].expression: Invalid value"),
    ]);
  });
});
