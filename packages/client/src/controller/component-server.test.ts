import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { tmpdir } from "node:os";
import type { TokenReview } from "@sagong/api/gen/authentication-v1";
import type { SubjectAccessReview } from "@sagong/api/gen/authorization-v1";
import { MetricsRegistry } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ObjectClient } from "../object-client.ts";
import { type ClusterPki, type KeyPair, openPki } from "../pki/pki.ts";
import { type ComponentServer, startComponentServer } from "./component-server.ts";
import { DelegatedAccess } from "./delegated-access.ts";

const folder = mkdtempSync(`${tmpdir()}/sagong-component-`);
let pki: ClusterPki;
let server: ComponentServer;
const reviews: string[] = [];

beforeAll(async () => {
  pki = await openPki(folder, { clock: realClock() });
  const registry = new MetricsRegistry();
  registry.counter({ name: "some_total", help: "some" }).increment();
  const tls = { ca: pki.ca, ...pki.apiServer };
  const access = new DelegatedAccess({ client: fakeReviewClient(), clock: realClock() });
  server = await startComponentServer(
    { component: "kube-scheduler", host: "127.0.0.1", port: 0, tls },
    { metrics: registry, access, clock: realClock() },
  );
});
afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

/** An API server that knows a scraper's token. The scraper's service account may read /metrics. */
function fakeReviewClient(): ObjectClient {
  const create = async (
    { kind }: { readonly kind: string },
    { spec }: TokenReview & SubjectAccessReview,
  ): Promise<unknown> => {
    reviews.push(kind);
    if (kind === "SubjectAccessReview") {
      const { user, nonResourceAttributes: asked } = spec;
      return { status: { allowed: user === "scraper" && asked?.path === "/metrics" } };
    }
    return spec.token === "good-token"
      ? { status: { authenticated: true, user: { username: "scraper", groups: [] } } }
      : { status: { user: {}, error: "invalid bearer token" } };
  };
  return { create } as unknown as ObjectClient; // Reviews are the only calls.
}

async function requestPath(path: string, pair?: KeyPair, headers = {}): Promise<string> {
  const { port } = server;
  const options = { host: "127.0.0.1", port, path, headers, ca: pki.ca, ...pair, agent: false };
  const [answer] = (await once(request(options).end(), "response")) as [IncomingMessage]; // Node emits the event with this type.
  let text = `${answer.statusCode} `;
  for await (const part of answer) text += String(part);
  return text;
}

describe("startComponentServer()", () => {
  it("serves health checks to everyone, and metrics to administrators", async () => {
    const pairOf = (commonName: string, organization: string): Promise<KeyPair> =>
      pki.clientCertificate(commonName, { commonName, organization });
    expect(await requestPath("/healthz")).toBe("200 ok");
    expect(await requestPath("/metrics")).toBe(
      '403 forbidden: User "system:anonymous" cannot get path "/metrics"\n',
    );
    expect(await requestPath("/metrics", await pairOf("jane", "devs"))).toMatch(/^403 .*"jane"/);
    expect(await requestPath("/metrics", await pairOf("root", "system:masters"))).toContain(
      "some_total 1",
    );
    expect(await requestPath("/statusz")).toMatch(/^403 /);
    expect(await requestPath("/statusz", await pairOf("root", "system:masters"))).toContain(
      "kube-scheduler statusz",
    );
    const json = { accept: "application/json" };
    expect(await requestPath("/flagz", await pairOf("root", "system:masters"), json)).toMatch(
      /^406 only/,
    );
    expect(await requestPath("/other")).toMatch(/^404 /);
    expect(await requestPath("/metrics/slis")).toMatch(/^403 .*"\/metrics\/slis"/);
    expect(await requestPath("/metrics/slis", await pairOf("root", "system:masters"))).toContain(
      'kubernetes_healthcheck{name="ping",type="healthz"} 1\n',
    );
  });

  it("serves metrics to an authorized service account with a token", async () => {
    const withToken = (token: string): Promise<string> =>
      requestPath("/metrics", undefined, { authorization: `Bearer ${token}` });
    reviews.length = 0;
    expect(await withToken("good-token")).toContain("some_total 1");
    expect(await withToken("good-token")).toContain("some_total 1");
    expect(reviews).toEqual(["TokenReview", "SubjectAccessReview"]);
    expect(await withToken("wrong-token")).toMatch(/^403 .*"system:anonymous"/);
  });
});
