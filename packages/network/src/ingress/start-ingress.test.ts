import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:tls";
import { GATEWAYS, HTTP_ROUTES, INGRESS_CLASSES, INGRESSES, SECRETS, SERVICES } from "@sagong/api";
import type { Condition } from "@sagong/api/gen/meta-v1";
import { realClock } from "@sagong/base/real";
import {
  type IngressCluster,
  openIngressCluster,
  ingressSpecFor,
} from "@sagong/fixtures/ingress-cluster";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { selfSignedPair } from "./http/certificates.ts";

let cluster: IngressCluster;
beforeEach(async () => {
  cluster = await openIngressCluster();
});
afterEach(() => cluster.close());

/** A server that responds with its name and the request. */
const startNamedServer = (name: string) =>
  createServer((request, response) => {
    response.setHeader("x-server", name);
    response.end(JSON.stringify({ url: request.url, headers: request.headers }));
  });

async function fetchCertificate(servername: string) {
  const port = cluster.ingress.ports.https;
  const socket = connect({ host: "127.0.0.1", port, servername, rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const certificate = socket.getPeerCertificate();
  socket.destroy();
  return certificate;
}

describe("startIngress()", () => {
  it("renews its default certificate before it expires", async () => {
    const first = await fetchCertificate("web.test");
    const now = vi.spyOn(Date, "now").mockReturnValue(Date.parse(first.valid_to) - 86_400_000);
    onTestFinished(() => now.mockRestore());
    const second = await fetchCertificate("web.test");
    expect(Date.parse(second.valid_to)).toBeGreaterThan(Date.parse(first.valid_to));
    expect((await fetchCertificate("")).fingerprint).toBe(second.fingerprint);
  });

  it("routes a host to its service, and adds forwarding headers", async () => {
    const port = await cluster.listen(startNamedServer("a"));
    await cluster.serve("web", [port]);
    expect((await cluster.get("http://web.localhost/")).status).toBe(404);
    await cluster.route("web", ingressSpecFor("web", { host: "web.localhost" }));
    const { text } = await cluster.until(
      "http://web.localhost:8/x?y=1",
      ({ status }) => status === 200,
    );
    expect(JSON.parse(text)).toMatchObject({
      url: "/x?y=1",
      headers: {
        host: "web.localhost:8",
        "x-forwarded-for": "127.0.0.1",
        "x-forwarded-proto": "http",
        "x-forwarded-host": "web.localhost:8",
        "x-forwarded-port": "8",
      },
    });
    expect((await cluster.get("http://other.localhost/")).status).toBe(404);
  });

  it("shows a listener's certificate for every name that the listener takes", async () => {
    const addGateway = async (name: string, hostname?: string) => {
      const metadata = { namespace: "default", name };
      const { cert, key } = selfSignedPair({ clock: realClock() });
      const stringData = { "tls.crt": cert, "tls.key": key };
      await cluster.client.create(SECRETS, { metadata, type: "kubernetes.io/tls", stringData });
      const tls = { certificateRefs: [{ name }] };
      const listeners = [{ name, hostname, port: 443, protocol: "HTTPS", tls }];
      await cluster.client.create(GATEWAYS, {
        metadata,
        spec: { gatewayClassName: "sagong", listeners },
      });
      return new X509Certificate(cert).fingerprint;
    };
    const fetchFingerprint = async (name: string) => (await fetchCertificate(name)).fingerprint;
    const any = await addGateway("any");
    const wildcard = await addGateway("wildcard", "*.shop.test");
    await expect.poll(() => fetchFingerprint("a.b.shop.test")).toBe(wildcard);
    expect(await fetchFingerprint("other.test")).toBe(any);
  });

  it("creates a default class and a service, and publishes the ingress address", async () => {
    await cluster.route("web", ingressSpecFor("web"));
    const { client } = cluster;
    await cluster.until("http://any/", ({ status }) => status === 503);
    await expect
      .poll(async () => (await client.get(INGRESSES, { namespace: "default", name: "web" })).status)
      .toEqual({ loadBalancer: { ingress: [{ ip: "127.0.0.1" }] } });
    const { spec } = await client.get(INGRESS_CLASSES, { name: "sagong" });
    expect(spec?.controller).toBe("sagong.dev/ingress");
    await expect
      .poll(async () => (await client.list(SERVICES, { namespace: "kube-system" })).items.length)
      .toBe(1);
  });

  it("takes its address from an ingress that moves to another class", async () => {
    await cluster.route("web", ingressSpecFor("web"));
    const { client } = cluster;
    const key = { namespace: "default", name: "web" };
    const addresses = async () =>
      (await client.get(INGRESSES, key)).status?.loadBalancer?.ingress ?? [];
    await expect.poll(addresses).toHaveLength(1);
    await client.patch(INGRESSES, key, { spec: { ingressClassName: "other" } }, { type: "merge" });
    await expect.poll(addresses).toEqual([]);
  });

  it("routes a gateway's requests, and updates the status of gateway and routes", async () => {
    await cluster.serve("web", [await cluster.listen(startNamedServer("a"))]);
    const { client } = cluster;
    const metadata = { namespace: "default", name: "edge" };
    await client.create(GATEWAYS, {
      metadata,
      spec: {
        gatewayClassName: "sagong",
        listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
      },
    });
    await client.create(HTTP_ROUTES, {
      metadata,
      spec: {
        parentRefs: [{ name: "edge" }],
        hostnames: ["api.localhost"],
        rules: [
          {
            matches: [{ path: { type: "PathPrefix", value: "/v1" } }],
            filters: [
              {
                type: "URLRewrite",
                urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } },
              },
              {
                type: "RequestHeaderModifier",
                requestHeaderModifier: { set: [{ name: "X-Version", value: "1" }] },
              },
              {
                type: "ResponseHeaderModifier",
                responseHeaderModifier: { remove: ["X-Server"] },
              },
            ],
            backendRefs: [{ name: "web", port: 80 }],
          },
          {
            matches: [{ path: { type: "PathPrefix", value: "/old" } }],
            filters: [
              {
                type: "RequestRedirect",
                requestRedirect: {
                  statusCode: 301,
                  path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/v1" },
                },
              },
            ],
          },
        ],
      },
    });
    const answer = await cluster.until(
      "http://api.localhost/v1/x?y",
      ({ status }) => status === 200,
    );
    expect(JSON.parse(answer.text)).toMatchObject({ url: "/x?y", headers: { "x-version": "1" } });
    expect(answer.headers["x-server"]).toBeUndefined();
    const moved = await cluster.get("http://api.localhost:8/old/x");
    expect([moved.status, moved.headers.location]).toEqual([301, "http://api.localhost:8/v1/x"]);
    const conditions = (all: readonly Condition[] = []) =>
      all.map(({ type, status }) => `${type}=${status}`);
    await expect
      .poll(async () => {
        const { status } = await client.get(GATEWAYS, metadata);
        return [conditions(status?.conditions), status?.listeners?.[0]?.attachedRoutes];
      })
      .toEqual([["Accepted=True", "Programmed=True"], 1]);
    await expect
      .poll(async () => {
        const { status } = await client.get(HTTP_ROUTES, metadata);
        return conditions(status?.parents[0]?.conditions);
      })
      .toEqual(["Accepted=True", "ResolvedRefs=True"]);
  });
});
