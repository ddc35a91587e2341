import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { beforeAll, describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { type Method, WAIT_MS } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint, replaceCurrent } from "./lifecycle.ts";
import { PORTS, serverPod } from "./server-pod.ts";
import { testCluster } from "./test-cluster.ts";

/** Interval after which a datagram is sent again, because it can get lost. */
const UDP_WAIT_MS = 500;
const NETWORKING = "/apis/networking.k8s.io/v1";

interface List<T> {
  readonly items: readonly T[];
}

describe.concurrent("services and their endpoints", () => {
  const cluster = testCluster({ services: true });
  /** Path of the namespace with the pods `east` and `west`, which have the label `app: web`. */
  let core = "";
  let slices = "";
  let pods: readonly Pod[] = [];

  beforeAll(async () => {
    const { name, path } = await cluster.api.namespace();
    core = path;
    slices = `/apis/discovery.k8s.io/v1/namespaces/${name}/endpointslices`;
    pods = await Promise.all(
      ["east", "west"].map(async (one) => {
        await cluster.api.create(`${path}/pods`, serverPod(one, { app: "web", side: one }));
        return cluster.api.waitUntil<Pod>(
          `${path}/pods/${one}`,
          ({ status }) =>
            status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True") ??
            false,
        );
      }),
    );
  });

  const addresses = (): readonly (string | undefined)[] => pods.map(({ status }) => status?.podIP);

  async function createService(name: string, spec: object): Promise<Service> {
    const ports = [{ name: "main", port: 80, targetPort: PORTS.main }];
    return cluster.api.create<Service>(`${core}/services`, {
      metadata: { name },
      spec: { ports, ...spec },
    });
  }

  const slicesOf = (service: string): string =>
    `${slices}?labelSelector=kubernetes.io/service-name%3D${service}`;

  /** Sends requests, each over a new connection, until these pods have answered. */
  async function expectAnswers(url: string, names: readonly string[]): Promise<void> {
    const missing = new Set(names);
    await retryUntil(`${names.join(" and ")} answer at ${url}`, WAIT_MS, async () => {
      const response = await fetch(url, { headers: { connection: "close" } });
      const [name = ""] = (await response.text()).split(" ");
      expect(names).toContain(name);
      missing.delete(name);
      expect(missing).toEqual(new Set());
    });
  }

  // Kubernetes: API Server should provide secure master service
  it("the API server is a service with the port https", async () => {
    const service = await cluster.api.get("/api/v1/namespaces/default/services/kubernetes");
    expect(service.spec?.["ports"]).toMatchObject([{ name: "https", port: 443 }]);
  });

  // Kubernetes: API Server should have Endpoints and EndpointSlices pointing to API Server
  it("endpoints and slices point to the API server", async () => {
    const endpoints = await cluster.api.get<Endpoints>(
      "/api/v1/namespaces/default/endpoints/kubernetes",
    );
    const [subset] = endpoints.subsets ?? [];
    const [{ ip } = { ip: "" }] = subset?.addresses ?? [];
    expect(subset?.ports).toMatchObject([{ name: "https", port: expect.any(Number) }]);
    const found = await cluster.api.get<List<EndpointSlice>>(
      slicesOf("kubernetes").replace(/namespaces\/[^/]+/, "namespaces/default"),
    );
    expect(found.items).toMatchObject([
      { endpoints: [{ addresses: [ip] }], ports: subset?.ports ?? [] },
    ]);
  });

  // Kubernetes: EndpointsController should create Endpoints for Pods matching a Service
  it("a service's endpoints list its pods", async () => {
    await createService("endpoints", { selector: { app: "web" } });
    await cluster.api.waitUntil<Endpoints>(`${core}/endpoints/endpoints`, ({ subsets }) => {
      expect(subsets).toMatchObject([{ ports: [{ name: "main", port: PORTS.main }] }]);
      expect(new Set(subsets?.[0]?.addresses?.map(({ ip }) => ip))).toEqual(new Set(addresses()));
    });
  });

  // Kubernetes: EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service
  it("a service's slices list its pods, with the named target port resolved", async () => {
    const ports = [{ name: "named", port: 80, targetPort: "other" }];
    await createService("slices", { selector: { app: "web" }, ports });
    await cluster.api.waitUntil<List<EndpointSlice>>(slicesOf("slices"), ({ items }) => {
      expect(items).toMatchObject([
        { addressType: "IPv4", ports: [{ name: "named", port: PORTS.other, protocol: "TCP" }] },
      ]);
      const found = items[0]?.endpoints?.map(({ targetRef }) => targetRef?.name);
      expect(new Set(found)).toEqual(new Set(["east", "west"]));
    });
  });

  // Kubernetes: EndpointsController should create and delete Endpoints for a Service with a selector that matches no pods
  it("a service without pods has empty endpoints until it is deleted", async () => {
    await createService("lonely", { selector: { app: "none" } });
    const endpoints = `${core}/endpoints/lonely`;
    expect(await cluster.api.waitUntil<Endpoints>(endpoints, () => true)).not.toHaveProperty(
      "subsets",
    );
    await cluster.api.remove(`${core}/services/lonely`);
    await cluster.api.waitUntilGone(endpoints);
  });

  // Kubernetes: EndpointSlice should create and delete EndpointSlices for a Service with a selector that matches no pods
  it("a service without pods has an empty slice until it is deleted", async () => {
    await createService("alone", { selector: { app: "none" } });
    const expectSlices = (endpoints: readonly object[]): Promise<unknown> =>
      cluster.api.waitUntil<List<EndpointSlice>>(slicesOf("alone"), ({ items }) => {
        expect(items.map((slice) => slice.endpoints ?? [])).toEqual(endpoints);
      });
    await expectSlices([[]]);
    await cluster.api.remove(`${core}/services/alone`);
    await expectSlices([]);
  });

  /** A slice made by hand for a service without a selector. */
  async function createSlice(service: string, name: string, rest: object): Promise<void> {
    const labels = { "kubernetes.io/service-name": service };
    await cluster.api.create(slices, {
      metadata: { name, labels },
      addressType: "IPv4",
      ...rest,
    });
  }

  // Kubernetes: EndpointSlice should support a Service with multiple endpoint IPs specified in multiple EndpointSlices
  it("a service routes to the addresses of all its slices", async () => {
    const { spec } = await createService("addresses", {});
    for (const [i, address] of addresses().entries()) {
      await createSlice("addresses", `address-${i}`, {
        endpoints: [{ addresses: [address] }],
        ports: [{ name: "main", port: PORTS.main, protocol: "TCP" }],
      });
    }
    await expectAnswers(`http://${spec?.clusterIP}:80`, ["east", "west"]);
  });

  // Kubernetes: EndpointSlice should support a Service with multiple ports specified in multiple EndpointSlices
  it("a service routes to the ports of all its slices", async () => {
    const ports = [
      { name: "main", port: 80 },
      { name: "other", port: 81 },
    ];
    const { spec } = await createService("ports", { ports });
    const [east, west] = addresses();
    for (const [name, address, port] of [
      ["main", east, PORTS.main],
      ["other", west, PORTS.other],
    ] as const) {
      await createSlice("ports", `port-${name}`, {
        endpoints: [{ addresses: [address] }],
        ports: [{ name, port, protocol: "TCP" }],
      });
    }
    await expectAnswers(`http://${spec?.clusterIP}:80`, ["east"]);
    await expectAnswers(`http://${spec?.clusterIP}:81`, ["west"]);
  });

  // Kubernetes: Services should serve endpoints on same port and different protocols
  it("a service can use the same port for TCP and UDP", async () => {
    const port = { port: 80, targetPort: PORTS.main };
    const { spec } = await createService("protocols", {
      selector: { side: "east" },
      ports: [
        { name: "tcp", protocol: "TCP", ...port },
        { name: "udp", protocol: "UDP", ...port },
      ],
    });
    await expectAnswers(`http://${spec?.clusterIP}:80`, ["east"]);
    const socket = createSocket("udp4");
    try {
      const answer = await retryUntil("the pod answers over UDP", WAIT_MS, async () => {
        const answered = once(socket, "message", { signal: AbortSignal.timeout(UDP_WAIT_MS) });
        socket.send("hello", 80, spec?.clusterIP ?? "");
        const [text] = (await answered) as [Buffer]; // The argument of dgram's event.
        return text.toString();
      });
      expect(answer).toBe("east");
    } finally {
      socket.close();
    }
    // Removes the UDP port. The TCP port stays.
    await cluster.api.patch(`${core}/services/protocols`, {
      spec: { ports: [{ name: "tcp", protocol: "TCP", ...port }] },
    });
    await expectAnswers(`http://${spec?.clusterIP}:80`, ["east"]);
  });

  // Kubernetes: EndpointSliceMirroring should mirror a custom Endpoints resource through create update and delete
  it("manually created endpoints are mirrored in slices", async () => {
    await createService("mirrored", {});
    const subsets = (ip: string): object => ({
      subsets: [{ addresses: [{ ip }], ports: [{ port: 80 }] }],
    });
    const expectMirror = (found: readonly object[]): Promise<unknown> =>
      cluster.api.waitUntil<List<EndpointSlice>>(slicesOf("mirrored"), ({ items }) => {
        expect(items).toMatchObject(found);
        expect(items).toHaveLength(found.length);
      });
    const mirror = (ip: string): object => ({
      endpoints: [{ addresses: [ip] }],
      ports: [{ port: 80 }],
    });
    const path = `${core}/endpoints`;
    await cluster.api.create(path, { metadata: { name: "mirrored" }, ...subsets("10.1.2.3") });
    await expectMirror([mirror("10.1.2.3")]);
    await replaceCurrent(cluster.api, `${path}/mirrored`, {}, subsets("10.2.3.4"));
    await expectMirror([mirror("10.2.3.4")]);
    await cluster.api.remove(`${path}/mirrored`);
    await expectMirror([]);
  });

  // Kubernetes: Endpoints should test the lifecycle of an Endpoint
  it("endpoints support every verb", async () => {
    const { path } = await cluster.api.namespace();
    const subsets = (port: number): object => ({
      subsets: [{ addresses: [{ ip: "10.0.0.24" }], ports: [{ name: "http", port }] }],
    });
    await expectLifecycle(cluster.api, {
      path: `${path}/endpoints`,
      sample: subsets(80),
      change: subsets(8080),
    });
  });

  // Kubernetes: EndpointSlice should support creating EndpointSlice API operations
  it("endpoint slices support every verb", async () => {
    const { name } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `/apis/discovery.k8s.io/v1/namespaces/${name}/endpointslices`,
      sample: { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.24"] }] },
      change: { endpoints: [{ addresses: ["10.0.0.25"] }] },
    });
  });

  // Kubernetes: Services should delete a collection of services
  it("services support every verb", async () => {
    const { path } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `${path}/services`,
      sample: { spec: { ports: [{ port: 80 }] } },
      change: { spec: { sessionAffinity: "ClientIP" } },
    });
  });

  // Kubernetes: Services should complete a service status lifecycle
  it("a service's status can be patched and updated", async () => {
    await createService("status", {});
    const condition = {
      type: "Checked",
      status: "True",
      reason: "Test",
      message: "by a test",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    await expectStatusEndpoint(cluster.api, `${core}/services/status`, {
      patch: { conditions: [condition] },
      update: { conditions: [{ ...condition, status: "False" }] },
    });
  });

  // Kubernetes: ServiceCIDR and IPAddress API should support ServiceCIDR API operations
  it("ServiceCIDRs support every verb, and a default one exists", async () => {
    const path = `${NETWORKING}/servicecidrs`;
    const standard = await cluster.api.get(`${path}/kubernetes`);
    expect(standard.spec?.["cidrs"]).toEqual([expect.stringMatching(/^[\d.]+\/\d+$/)]);
    expect(await cluster.api.get(`${path}/kubernetes/status`)).toMatchObject({
      kind: "ServiceCIDR",
      metadata: { uid: standard.metadata.uid },
    });
    await expectLifecycle(cluster.api, { path, sample: { spec: { cidrs: ["203.0.113.0/24"] } } });
  });

  // Kubernetes: ServiceCIDR and IPAddress API should support IPAddress API operations
  it("IPAddresses support every verb", () => {
    const parentRef = { group: "example.com", resource: "things", namespace: "none", name: "a" };
    return expectLifecycle(cluster.api, {
      path: `${NETWORKING}/ipaddresses`,
      names: ["192.0.2.1", "192.0.2.2", "2001:db8::1"],
      sample: { spec: { parentRef } },
    });
  });

  /**
   * Sends these methods through the API server to the pod `east`, both directly and through its
   * service.
   */
  async function expectProxies(
    service: string,
    path: string,
    methods: readonly Method[],
  ): Promise<readonly string[]> {
    await createService(service, { selector: { side: "east" } });
    const targets = [`pods/http:east:${PORTS.main}`, `services/http:${service}:main`];
    const proxies = targets.map((target) => `${core}/${target}/proxy`);
    for (const proxy of proxies) {
      for (const method of methods) {
        await retryUntil(`${method} ${proxy}`, WAIT_MS, async () => {
          const answer = await cluster.api.ask(`${proxy}${path}`, { method });
          const text = method === "HEAD" ? "" : `east ${method} /${path.replace(/^\//, "")}`;
          expect(answer).toMatchObject({ code: 200, text });
        });
      }
    }
    return proxies;
  }

  const CHANGES = ["DELETE", "OPTIONS", "PATCH", "POST", "PUT"] as const;

  // Kubernetes: Proxy version v1 A set of valid responses are returned for both pod and service Proxy
  it("the API server proxies to a pod and a service, and redirects a GET of the proxy's root path", async () => {
    for (const proxy of await expectProxies("plain", "?with=query", CHANGES)) {
      for (const method of ["GET", "HEAD"] as const) {
        expect(await cluster.api.ask(`${proxy}?with=query`, { method })).toMatchObject({
          code: 301,
        });
      }
    }
  });

  // Kubernetes: Proxy version v1 A set of valid responses are returned for both pod and service ProxyWithPath
  it("the API server's proxy forwards the path and the query", async () => {
    await expectProxies("deep", "/some/path?with=query", ["GET", "HEAD", ...CHANGES]);
  });
});
