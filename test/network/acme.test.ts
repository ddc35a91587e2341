/** Certificates by ACME: the controller manager and an ingress, against Pebble. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:tls";
import { controllerAddOns } from "@sagong/addons/controllers";
import {
  CONFIG_MAPS,
  EVENTS,
  GATEWAYS,
  HTTP_ROUTES,
  INGRESSES,
  NAMESPACES,
  SECRETS,
} from "@sagong/api";
import { type Clock, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { startControllerManager } from "@sagong/controllers";
import { ingressSpecFor, openIngressCluster } from "@sagong/fixtures/ingress-cluster";
import {
  afterAll,
  beforeAll,
  describe,
  expect,
  it,
  onTestFinished,
  type TestContext,
  vi,
} from "vitest";
import { findTool } from "../support/tools.ts";
import { type BoulderCertificate, BoulderOrders } from "./support/boulder-orders.ts";
import { startPebble } from "./support/pebble.ts";

const clock = realClock();
const namespace = "default";
const ASKS = { "kubernetes.io/tls-acme": "true" };
const NGINX = "nginx.ingress.kubernetes.io";
const CHALLENGE = "/.well-known/acme-challenge";

const waitFor = <T>(check: () => Promise<T> | T): Promise<T> =>
  vi.waitFor(check, { timeout: 60_000, interval: 200 });

/** A cluster with its own authority. */
async function openSite({ isEnabled = true } = {}) {
  const cluster = await openIngressCluster();
  const { client, ingress } = cluster;
  const pebble = await startPebble(ingress.ports.http ?? 0);
  const data = { ...pebble.settings, email: "admin@shop.test" };
  const enable = () =>
    client.create(CONFIG_MAPS, { metadata: { namespace: "kube-system", name: "acme" }, data });
  if (isEnabled) await enable();
  await cluster.serve("web", [await cluster.listen(createServer((_, out) => out.end("web")))]);
  let seed = 1;
  let skippedMs = 0;
  const clockAhead = (days: number): Clock => ({
    wallMs: () => clock.wallMs() + skippedMs + days * 86_400_000,
    monotonicMs: () => clock.monotonicMs(),
    schedule: (delayMs, callback) => clock.schedule(delayMs, callback),
  });
  const start = (daysAhead = 0) =>
    startControllerManager(
      { identity: "test", addOns: controllerAddOns({ hasIngress: true }) },
      { client, clock: clockAhead(daysAhead), random: seededRandom(seed++), logger: silentLogger },
    );
  let manager = start();
  return {
    ...cluster,
    pebble,
    enable,
    /** Advances the controllers' date, but not their timers. */
    skipHours: (hours: number) => (skippedMs += hours * 3_600_000),
    /** Restarts the controller manager, with a clock that may be some days ahead. */
    restart: async (daysAhead = 0) => {
      await manager.close();
      manager = start(daysAhead);
    },
    ask: (name: string, hosts: string[], annotations = {}) =>
      client.create(INGRESSES, {
        metadata: { namespace, name, annotations: { ...ASKS, ...annotations } },
        spec: {
          ...ingressSpecFor("web", { host: hosts[0] ?? "" }),
          tls: [{ hosts, secretName: name }],
        },
      }),
    /** Waits until a client that trusts the authority accepts the host, and returns the serial number. */
    trusted: (servername: string, other?: string) =>
      waitFor(async () => {
        const socket = connect({
          host: "127.0.0.1",
          port: ingress.ports.https,
          servername,
          ca: pebble.root,
        });
        await once(socket, "secureConnect");
        const { serialNumber } = socket.getPeerCertificate();
        socket.destroy();
        expect(serialNumber).not.toBe(other);
        return serialNumber;
      }),
    /** Waits until `count` events of the object contain the text. */
    event: (name: string, text: string, count = 1) =>
      waitFor(async () => {
        const { items } = await client.list(EVENTS);
        const own = items.filter(({ involvedObject }) => involvedObject.name === name);
        const messages = own.map(({ message }) => message ?? "");
        const found = messages.filter((message) => message.includes(text))[count - 1];
        if (found === undefined) throw new Error(`expected ${text} in:\n${messages.join("\n")}`);
        return found;
      }),
    redirected: (url: string) =>
      waitFor(async () => {
        const { status, headers } = await cluster.get(url);
        expect([status, headers.location]).toEqual([308, url.replace("http:", "https:")]);
      }),
    ordersOf: (host: string) => pebble.orders.filter((hosts) => hosts.includes(host)),
    /** The status of each request that has started the host's challenge. */
    startsOf: (host: string) =>
      pebble.challenges.starts.filter((one) => one.host === host).map(({ status }) => status),
    close: async () => {
      await manager.close();
      await pebble.close();
      await cluster.close();
    },
  };
}

describe.skipIf(!findTool("pebble"))("a cluster without the ConfigMap acme", () => {
  it("neither orders nor redirects until the ConfigMap is created", async () => {
    const site = await openSite({ isEnabled: false });
    onTestFinished(() => site.close());
    // With this unusable key, even a faulty controller cannot contact the default authority.
    const account = { namespace: "kube-system", name: "acme-account" };
    await site.client.create(SECRETS, { metadata: account, data: { "key.pem": "YQ==" } });
    await site.ask("chart", ["chart.test"]);
    await site.ask("domain", ["domain.test"], { [`${NGINX}/ssl-redirect`]: "true" });
    await site.event("chart", "kubectl create configmap acme -n kube-system");
    await site.redirected("http://domain.test/");
    expect((await site.get("http://chart.test/")).text).toBe("web");
    const { items: events } = await site.client.list(EVENTS);
    expect(events.filter(({ involvedObject }) => involvedObject.name === "chart")).toHaveLength(1);
    const { items: secrets } = await site.client.list(SECRETS);
    expect(secrets.map(({ metadata }) => metadata.name)).toEqual([account.name]);

    await site.client.delete(SECRETS, account);
    await site.enable();
    for (const host of ["chart.test", "domain.test"]) await site.trusted(host);
    await site.redirected("http://chart.test/");
  });
});

describe.skipIf(!findTool("pebble")).concurrent("an authority that behaves like Boulder", () => {
  async function openBoulderSite(context: TestContext) {
    const site = await openSite();
    context.onTestFinished(() => site.close());
    const boulder = new BoulderOrders();
    site.pebble.boulder = boulder;
    /** Waits until the host has a certificate, and the cluster has asked when to renew it. */
    const checked = async (host: string, old?: BoulderCertificate) => {
      const found = boulder.certificates.get(await site.trusted(host, old?.x509.serialNumber))!;
      await waitFor(() => expect(found.checks).toBe(1));
      return found;
    };
    return { ...site, checked };
  }

  it("keeps an order after 404 and 503, and obeys Retry-After across a restart", async (context) => {
    const site = await openBoulderSite(context);
    let refusals = 0;
    site.pebble.intercept = (path, response) => {
      if (!path.startsWith("/finalize-order/")) return false;
      refusals++;
      response.writeHead(503, { "retry-after": "1800" }).end();
      return true;
    };
    await site.ask("busy", ["busy.test"]);
    const message = await site.event("busy", "the authority answered");
    expect(message).toContain("status 503; next try at ");
    await site.restart();
    await site.event("busy", message, 2);
    expect(refusals).toBe(1);
    site.pebble.intercept = () => false;
    site.skipHours(0.5);
    await site.restart();
    await site.trusted("busy.test");
    expect(site.ordersOf("busy.test")).toHaveLength(1);
    expect(site.startsOf("busy.test")).toEqual([200]);
  });

  it("replaces revoked certificates at the next check, even if `replaces` is refused", async (context) => {
    const site = await openBoulderSite(context);
    for (const name of ["good", "revoked", "taken"]) await site.ask(name, [`${name}.test`]);
    const good = await site.checked("good.test");
    const revoked = await site.checked("revoked.test");
    const taken = await site.checked("taken.test");
    revoked.isRevoked = taken.isRevoked = taken.isReplaced = true;
    site.skipHours(7);
    await site.ask("wake", ["wake.localhost"]);
    await site.event("revoked", "the authority asks for an early renewal");
    await site.checked("revoked.test", revoked);
    await site.checked("taken.test", taken);
    expect(revoked.isReplaced).toBe(true);
    expect(good.checks).toBe(2);
    const hosts = ["good.test", "revoked.test", "taken.test"];
    expect(hosts.map((host) => site.ordersOf(host).length)).toEqual([1, 2, 3]);
  });

  it("keeps a certificate while its renewal information fails, and asks again", async (context) => {
    const site = await openBoulderSite(context);
    let failures = 0;
    site.pebble.intercept = (path, response) => {
      if (!path.includes("renewal-info")) return false;
      failures++;
      response.destroy();
      return true;
    };
    await site.ask("kept", ["kept.test"]);
    await waitFor(() => expect(failures).toBe(1));
    await site.ask("pass", ["pass.localhost"]);
    await site.event("pass", "not ordered");
    site.pebble.intercept = () => false;
    site.skipHours(2);
    await site.ask("wake", ["wake.localhost"]);
    await site.checked("kept.test");
    expect([failures, site.ordersOf("kept.test").length]).toEqual([1, 1]);
  });
});

describe.skipIf(!findTool("pebble"))("certificates by ACME", () => {
  let site: Awaited<ReturnType<typeof openSite>>;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site.close());

  it("renews a certificate before its expiry, and after an expiry that it has missed", async () => {
    await site.ask("renewed", ["renewed.test"]);
    let serial = await site.trusted("renewed.test");
    for (const days of [61, 200]) {
      await site.restart(days);
      serial = await site.trusted("renewed.test", serial);
    }
    await site.restart();
    expect(site.ordersOf("renewed.test")).toHaveLength(3);
  });

  describe.concurrent("with several orders at once", () => {
    it("issues a certificate, redirects HTTP, and follows a changed list of hosts", async () => {
      await site.ask("shop", ["shop.test"]);
      await site.trusted("shop.test");
      await site.redirected("http://shop.test/cart?a=1");
      const tls = [{ hosts: ["shop.test", "www.shop.test"], secretName: "shop" }];
      const key = { namespace, name: "shop" };
      await site.client.patch(INGRESSES, key, { spec: { tls } }, { type: "merge" });
      await site.trusted("www.shop.test");
      expect(site.ordersOf("shop.test")).toEqual(["shop.test", "shop.test,www.shop.test"]);
    });

    it("waits for the running check when a start gets a conflict", async () => {
      site.pebble.challenges.hostWithLostAnswer = "b.conflict.test";
      const hosts = ["a.conflict.test", "b.conflict.test", "c.conflict.test"];
      await site.ask("conflict", hosts);
      await site.trusted("a.conflict.test");
      expect(hosts.map(site.startsOf)).toEqual([[200], [200, 409], [200]]);
      expect(site.ordersOf("a.conflict.test")).toHaveLength(1);
    });

    it.each([
      ["closed", { [`${NGINX}/server-snippet`]: "deny all;" }],
      ["office", { [`${NGINX}/whitelist-source-range`]: "10.0.0.0/8" }],
    ])("answers the challenges of the protected ingress %s", async (name, annotations) => {
      await site.ask(name, [`${name}.test`], annotations);
      await site.trusted(`${name}.test`);
      expect((await site.get(`http://${name}.test${CHALLENGE}/other`)).status).toBe(403);
    });

    it("issues a certificate for a gateway, and redirects its routes", async () => {
      const hostname = "gate.test";
      const tls = { certificateRefs: [{ name: "gate" }] };
      const listeners = [
        { name: "http", protocol: "HTTP", port: 80 },
        { name: "https", protocol: "HTTPS", port: 443, hostname, tls },
      ];
      await site.client.create(GATEWAYS, {
        metadata: { namespace, name: "gate", annotations: ASKS },
        spec: { gatewayClassName: "sagong", listeners },
      });
      const rules = [{ backendRefs: [{ name: "web", port: 80 }] }];
      await site.client.create(HTTP_ROUTES, {
        metadata: { namespace, name: "gate" },
        spec: { parentRefs: [{ name: "gate" }], hostnames: [hostname], rules },
      });
      await site.trusted(hostname);
      await site.redirected(`http://${hostname}/`);
    });

    it("reports a wrong DNS record, and tries again on request", async () => {
      await site.pebble.setAddress("lost.test", "127.0.0.2");
      await site.ask("lost", ["lost.test"]);
      expect(await site.event("lost", "could not verify lost.test")).toContain("next try at");
      expect(site.startsOf("lost.test")).toEqual([200]);
      await site.pebble.setAddress("lost.test", "127.0.0.1");
      const metadata = { annotations: { "sagong.dev/acme-retry": "1" } };
      await site.client.patch(
        INGRESSES,
        { namespace, name: "lost" },
        { metadata },
        { type: "merge" },
      );
      await site.trusted("lost.test");
      expect(site.ordersOf("lost.test")).toHaveLength(2);
    });

    it("orders nothing for wildcards, local names and the secrets of users", async () => {
      const secret = { metadata: { namespace, name: "own" }, data: { note: "YQ==" } };
      const created = await site.client.create(SECRETS, secret);
      await site.ask("own", ["own.test"]);
      await site.ask("local", ["web.localhost", "*.wild.test"]);
      await site.event("own", "leaves it alone");
      expect(await site.event("local", "is a wildcard")).toContain("a name of the local machine");
      expect(await site.client.get(SECRETS, secret.metadata)).toEqual(created);
      expect(site.pebble.orders.join(" ")).not.toMatch(/own|local|wild/);
      expect((await site.get("http://web.localhost/")).text).toBe("web");
    });

    it("gives another namespace neither a host's certificate nor its challenges", async () => {
      const host = "team.test";
      await site.ask("team", [host]);
      await site.trusted(host);
      await site.client.create(NAMESPACES, { metadata: { name: "other" } });
      await site.client.create(INGRESSES, {
        metadata: { namespace: "other", name: "second", annotations: ASKS },
        spec: {
          ...ingressSpecFor("web", { host, path: CHALLENGE }),
          tls: [{ hosts: [host], secretName: "tls" }],
        },
      });
      await site.event("second", "team.test is used in another namespace");
      const { text } = await site.get(`http://${host}${CHALLENGE}/token`);
      expect(text).toContain("no such challenge");
      expect(site.ordersOf(host)).toHaveLength(1);
    });
  });

  it("continues an order after a restart at each of its steps", async () => {
    for (const [i, step] of ["/chalZ/", "/my-order/", "/finalize-order/", "/certZ/"].entries()) {
      let isHeld = false;
      const isDue = () => i === 0 || site.startsOf("resumed.test").length > 0;
      site.pebble.intercept = (path) => (isHeld ||= isDue() && path.startsWith(step));
      if (i === 0) await site.ask("resumed", ["resumed.test"]);
      await waitFor(() => expect(isHeld).toBe(true));
      await site.restart();
    }
    site.pebble.intercept = () => false;
    await site.trusted("resumed.test");
    expect(site.ordersOf("resumed.test")).toHaveLength(1);
    expect(site.startsOf("resumed.test")).toEqual([200]);
  });

  it("obeys the Retry-After of a rate limit, also after a restart", async () => {
    const problem = { type: "urn:ietf:params:acme:error:rateLimited", detail: "too many" };
    site.pebble.intercept = (path, response) => {
      if (path !== "/order-plz") return false;
      response.writeHead(429, { "retry-after": "7200" }).end(JSON.stringify(problem));
      return true;
    };
    await site.ask("limited", ["limited.test"]);
    const message = await site.event("limited", "rateLimited: too many; next try at ");
    expect(Date.parse(message.slice(-20)) - Date.now()).toBeGreaterThan(3_600_000);
    await site.restart();
    await site.event("limited", message, 2);
    expect(site.ordersOf("limited.test")).toHaveLength(1);
  });
});
