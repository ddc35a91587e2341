import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { CertificateAuthorities, type ClusterPki, type KeyPair, openPki } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AnonymousAuthenticator, ANONYMOUS } from "./anonymous.ts";
import { AuthenticationError, AuthenticatorChain, TokenAuthenticators } from "./authenticator.ts";
import { BearerTokenAuthenticator, protocolsWithoutToken } from "./bearer-tokens.ts";
import { CertificateAuthenticator } from "./client-certificate.ts";
import { RequestHeaderAuthenticator } from "./request-headers.ts";
import { type SentRequestOptions, createSentRequest } from "./testing/sent-request.ts";

const ADA = { name: "ada", groups: ["staff"] };
const tokens = {
  authenticate: async (token: string) => {
    if (token === "old") throw new AuthenticationError("it has expired");
    return token === "good" ? { user: ADA, audiences: ["api"] } : undefined;
  },
};

const refusals: string[] = [];
const chain = new AuthenticatorChain({
  links: [
    new CertificateAuthenticator(),
    new BearerTokenAuthenticator(new TokenAuthenticators([tokens])),
  ],
  anonymous: new AnonymousAuthenticator(["/livez"]),
  onRefused: (why) => refusals.push(why),
});
const authenticateRequest = (parts: SentRequestOptions) =>
  chain.authenticate(createSentRequest(parts));

describe("AuthenticatorChain", () => {
  it("authenticates a bearer token, and adds the group system:authenticated", async () => {
    const user = { name: "ada", groups: ["staff", "system:authenticated"] };
    for (const authorization of ["Bearer good", "bearer good", " Bearer  good "])
      expect(await authenticateRequest({ headers: { authorization } })).toEqual(user);
  });

  it("ignores an expired certificate if a valid token is also sent", async () => {
    const shownCertificate = { raw: new Uint8Array(), fault: "CERT_HAS_EXPIRED" };
    const headers = { authorization: "Bearer good" };
    expect(await authenticateRequest({ headers, shownCertificate })).toMatchObject({ name: "ada" });
    await expect(authenticateRequest({ url: "/livez", shownCertificate })).rejects.toThrow(
      "Unauthorized",
    );
    expect(refusals.pop()).toContain("CERT_HAS_EXPIRED");
  });

  it("does not treat an invalid token as anonymous", async () => {
    for (const [token, why] of [
      ["bad", "invalid bearer token"],
      ["old", "it has expired"],
    ]) {
      const headers = { authorization: `Bearer ${token}` };
      await expect(authenticateRequest({ url: "/livez", headers })).rejects.toThrow("Unauthorized");
      expect(refusals.pop()).toBe(why);
    }
  });

  it("allows anonymous users on the configured paths, but not on their subpaths", async () => {
    expect(await authenticateRequest({ url: "/livez?verbose" })).toBe(ANONYMOUS);
    const headers = { authorization: "Basic YTpi" };
    expect(await authenticateRequest({ url: "/livez", headers })).toBe(ANONYMOUS);
    await expect(authenticateRequest({ url: "/livez/etcd" })).rejects.toThrow("Unauthorized");
  });
});

describe("a token in a WebSocket's protocols", () => {
  const protocol = `base64url.bearer.authorization.k8s.io.${Buffer.from("good").toString("base64url")}`;
  const open = (value: string) =>
    authenticateRequest({ isUpgrade: true, headers: { "sec-websocket-protocol": value } });

  it("authenticates the user, and is removed from the list of protocols", async () => {
    expect(await open(`${protocol}, v5.channel.k8s.io`)).toMatchObject({ name: "ada" });
    expect(protocolsWithoutToken(`${protocol}, v5.channel.k8s.io`)).toBe("v5.channel.k8s.io");
  });

  it.each([
    [protocol, "missing additional subprotocol"],
    [`${protocol}, ${protocol}, v5`, "multiple base64.bearer.authorization tokens specified"],
    [`${protocol}!, v5`, "invalid base64.bearer.authorization token encoding"],
  ])("%s is refused", async (value, why) => {
    await expect(open(value)).rejects.toThrow("Unauthorized");
    expect(refusals.pop()).toBe(why);
  });
});

describe("a front proxy", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-front-proxy-"));
  afterAll(() => rmSync(dir, { recursive: true }));
  let clients: ClusterPki;
  let proxies: ClusterPki;
  beforeAll(async () => {
    const clock = realClock();
    clients = await openPki(join(dir, "clients"), { clock });
    proxies = await openPki(join(dir, "proxies"), { clock });
  });
  const from = async (
    pki: ClusterPki,
    commonName: string,
    headers: SentRequestOptions["headers"] = {},
  ) => {
    const pair: KeyPair = await pki.clientCertificate(commonName, { commonName, organization: "" });
    const { raw } = new X509Certificate(pair.cert);
    const peerIdentity = { commonName, organizations: [] };
    const chain = new AuthenticatorChain({
      links: [
        new RequestHeaderAuthenticator({
          authorities: new CertificateAuthorities(proxies.ca),
          allowedNames: ["front"],
          usernameHeaders: ["X-Remote-User"],
          uidHeaders: ["X-Remote-Uid"],
          groupHeaders: ["X-Remote-Group"],
          extraHeaderPrefixes: ["X-Remote-Extra-"],
        }),
        new CertificateAuthenticator(new CertificateAuthorities(clients.ca)),
      ],
      anonymous: new AnonymousAuthenticator(),
      onRefused: (why) => refusals.push(why),
    });
    return chain.authenticate(
      createSentRequest({ headers, peerIdentity, shownCertificate: { raw, fault: undefined } }),
    );
  };
  const headers = {
    "x-remote-user": "eve",
    "x-remote-uid": "7",
    "x-remote-group": ["cn=a,system:masters", "staff"],
    "x-remote-extra-example.com%2fscope": ["read", "write"],
  };

  it("passes on the original user in request headers", async () => {
    expect(await from(proxies, "front", headers)).toEqual({
      name: "eve",
      uid: "7",
      groups: ["cn=a,system:masters", "staff", "system:authenticated"],
      extra: { "example.com/scope": ["read", "write"] },
    });
  });

  it("cannot act as a user itself, and is trusted only if it presents its certificate", async () => {
    await expect(from(proxies, "front")).rejects.toThrow("Unauthorized");
    await expect(from(proxies, "kubernetes-admin", headers)).rejects.toThrow("Unauthorized");
    expect(refusals.pop()).toContain("cn=kubernetes-admin is not in the allowed list");
    expect(await from(clients, "front", headers)).toMatchObject({
      name: "front",
      groups: ["system:authenticated"],
    });
  });
});
