/**
 * Tests routes whose annotations or filters restrict access, next to a broader route to the same
 * service.
 */
import { createServer } from "node:http";
import { EVENTS, GATEWAYS, HTTP_ROUTES, INGRESSES, NAMESPACES, SERVICES } from "@sagong/api";
import {
  type IngressCluster,
  openIngressCluster,
  ingressSpecFor,
} from "@sagong/fixtures/ingress-cluster";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const namespace = "default";
const host = "shop.test";
const NGINX = "nginx.ingress.kubernetes.io";
const GUARDS = [
  ["/admin", "auth-type", "basic"],
  ["/api/v[0-9]+/keys", "whitelist-source-range", "127.0.0.1"],
  ["/office", "whitelist-source-range", "127.0.0.2/32,10.0.0.0/8"],
  ["/forum", "denylist-source-range", "127.0.0.2"],
  ["/pay", "force-ssl-redirect", "true"],
  ["/upload", "limit-rps", "8"],
] as const;

describe("protected routes", () => {
  let cluster: IngressCluster;
  let port: number;
  beforeAll(async () => {
    cluster = await openIngressCluster();
    port = await cluster.listen(createServer((_, response) => response.end()));
    await cluster.serve("web", [port]);
    for (const [i, [path, name, value]] of GUARDS.entries()) {
      await cluster.client.create(INGRESSES, {
        metadata: { namespace, name: `guard-${i}`, annotations: { [`${NGINX}/${name}`]: value } },
        spec: ingressSpecFor("web", { host: i === 1 ? "api.test" : host, path }),
      });
    }
    await cluster.route("all", ingressSpecFor("web", { host }));
    await cluster.route("rest", ingressSpecFor("web"));
    await cluster.until("http://other.test/", ({ status }) => status === 200);
  });
  afterAll(() => cluster.close());

  const statusOf = async (path: string, localAddress = "127.0.0.1", at = host) => {
    const headers = { "x-real-ip": "10.0.0.1", "x-forwarded-for": "10.0.0.1" };
    return (await cluster.get(`http://${at}/`, { path, localAddress, headers })).status;
  };

  it("block every spelling of a path, and no other path", async () => {
    for (const path of [
      "/admin",
      "/admin/a",
      "//admin",
      "/ADMIN",
      "/%61dmin",
      "/admin%2fa",
      "/admin;a",
      "/a/..;/admin",
      "/admin\\a",
    ])
      expect([path, await statusOf(path)]).toEqual([path, 403]);
    for (const path of ["/", "//a;b", "/administer", "/upload"])
      expect(await statusOf(path)).toBe(200);
    expect(await statusOf("/API/v1/keys", "127.0.0.1", "api.test")).toBe(403);
    expect(await statusOf("/docs", "127.0.0.1", "api.test")).toBe(200);
  });

  it.skipIf(process.platform !== "linux")(
    "apply address lists to the client's real address",
    async () => {
      expect([await statusOf("/office"), await statusOf("/office", "127.0.0.2")]).toEqual([
        403, 200,
      ]);
      expect([await statusOf("/forum"), await statusOf("/forum", "127.0.0.2")]).toEqual([200, 403]);
      expect(await statusOf("//office")).toBe(403);
    },
  );

  it("redirect to HTTPS", async () => {
    const headers = { "x-forwarded-proto": "https" };
    expect(await cluster.get(`http://${host}/pay?a=1`, { headers })).toMatchObject({
      status: 308,
      headers: { location: `https://${host}/pay?a=1` },
    });
  });

  it("are reported in events", async () => {
    const listEvents = async () =>
      (await cluster.client.list(EVENTS, { namespace })).items.map(
        ({ involvedObject, reason }) => `${involvedObject.name} ${reason}`,
      );
    await expect
      .poll(listEvents)
      .toEqual(["guard-0 IngressClosed", "guard-1 IngressClosed", "guard-5 AnnotationsIgnored"]);
  });

  it("reject requests for a gateway rule with another controller's filter", async () => {
    const metadata = { namespace, name: "edge" };
    const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
    await cluster.client.create(GATEWAYS, {
      metadata,
      spec: { gatewayClassName: "sagong", listeners },
    });
    const rule = {
      matches: [{ path: { type: "PathPrefix", value: "/staff" } }],
      filters: [
        { type: "ExtensionRef", extensionRef: { group: "a.test", kind: "Login", name: "a" } },
      ],
      backendRefs: [{ name: "web", port: 80 }],
    };
    const spec = { parentRefs: [{ name: "edge" }], hostnames: [host], rules: [rule] };
    await cluster.client.create(HTTP_ROUTES, { metadata, spec });
    const { text } = await cluster.until(`http://${host}/staff`, ({ status }) => status === 500);
    expect(text).toContain("a filter that the gateway cannot apply");
  });

  it("block an ExternalName service once its namespace enforces Pod Security", async () => {
    await cluster.client.create(SERVICES, {
      metadata: { namespace, name: "local" },
      spec: { type: "ExternalName", externalName: "localhost" },
    });
    const defaultBackend = { service: { name: "local", port: { number: port } } };
    const paths = [{ path: "/", pathType: "Prefix", backend: defaultBackend }];
    await cluster.route("local", { rules: [{ host: "local.test", http: { paths } }] });
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    await cluster.client.patch(
      NAMESPACES,
      { name: namespace },
      { metadata: { labels } },
      { type: "merge" },
    );
    const { text } = await cluster.until("http://local.test/", ({ status }) => status === 503);
    expect(text).toContain("its namespace enforces Pod Security");
  });
});
