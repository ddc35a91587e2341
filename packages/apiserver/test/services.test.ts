import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt } from "./fixture.ts";

const SERVICES = "/api/v1/namespaces/default/services";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

function create(name: string, spec: object): Promise<Answer> {
  const body = { apiVersion: "v1", kind: "Service", metadata: { name }, spec };
  return server.send({ method: "POST", path: SERVICES, body });
}

function patch(name: string, spec: object): Promise<Answer> {
  const headers = { "content-type": "application/merge-patch+json" };
  const body = JSON.stringify({ spec });
  return server.send({ method: "PATCH", path: `${SERVICES}/${name}`, headers, body });
}

const PORTS = [{ port: 80 }];

describe("a service", () => {
  it("gets node ports when it becomes a NodePort, and releases them on a type change", async () => {
    const ip = at((await create("typed", { ports: PORTS })).json(), "spec.clusterIP");
    const changed = (await patch("typed", { type: "NodePort" })).json();
    const [port] = at(changed, "spec.ports") as { nodePort: number }[]; // Format of a Service.
    expect(port?.nodePort).toBeGreaterThanOrEqual(30_000);
    expect(at(changed, "spec.clusterIP")).toBe(ip);
    const nodePort = port?.nodePort;
    const other = { type: "NodePort", ports: [{ port: 81, nodePort }] };
    expect(textAt((await create("other", other)).json(), "message")).toBe(
      `Service "other" is invalid: spec.ports[0].nodePort: Invalid value: ${nodePort}: provided port is already allocated`,
    );
    const back = (await patch("typed", { type: "ClusterIP" })).json();
    expect(at(back, "spec.ports")).toEqual([{ port: 80, protocol: "TCP", targetPort: 80 }]);
    expect(at(back, "spec.externalTrafficPolicy")).toBeUndefined();
    expect((await create("other", other)).status).toBe(201);
  });

  it("releases its own node port when a patch removes it, not the port that the patch names", async () => {
    const specOf = (nodePort: number): object => ({
      type: "NodePort",
      ports: [{ port: 80, nodePort }],
    });
    await create("neighbour", specOf(30_011));
    const metadata = { name: "leaving", finalizers: ["example.com/hold"] };
    await server.send({ method: "POST", path: SERVICES, body: { metadata, spec: specOf(30_012) } });
    const path = `${SERVICES}/leaving`;
    await server.send({ method: "DELETE", path });
    const headers = { "content-type": "application/merge-patch+json" };
    const body = JSON.stringify({ metadata: { finalizers: null }, spec: specOf(30_011) });
    expect((await server.send({ method: "PATCH", path, headers, body })).status).toBe(200);
    expect((await create("second-holder", specOf(30_011))).status).toBe(422);
    expect((await create("successor", specOf(30_012))).status).toBe(201);
  });

  it("is refused with an invalid annotation for source ranges", async () => {
    const annotations = {
      "service.beta.kubernetes.io/load-balancer-source-ranges": "10.0.0.0/8, x",
    };
    const body = {
      metadata: { name: "ranges", annotations },
      spec: { type: "LoadBalancer", ports: PORTS },
    };
    const answer = await server.send({ method: "POST", path: SERVICES, body });
    expect(textAt(answer.json(), "message")).toContain('source-ranges]: Invalid value: "x"');
  });

  it("gets a node port for each port that an update adds", async () => {
    await create("more", { type: "NodePort", ports: [{ name: "a", port: 80 }] });
    const ports = [
      { name: "a", port: 80 },
      { name: "b", port: 81 },
    ];
    const answer = await patch("more", { ports });
    const given = at(answer.json(), "spec.ports") as { nodePort: number }[]; // Format of a Service.
    expect(given.map(({ nodePort }) => nodePort)).toEqual([
      expect.any(Number) as unknown,
      expect.any(Number) as unknown,
    ]);
  });

  it("may use the same node port for TCP and UDP, and gets a node port if it specifies none", async () => {
    const tcpAndUdpPorts = (nodePort?: number): object[] => [
      { name: "tcp", port: 53, protocol: "TCP", nodePort },
      { name: "udp", port: 53, protocol: "UDP", nodePort },
    ];
    const numbers = async (name: string, ports: object[]): Promise<unknown[]> => {
      const made = (await create(name, { type: "NodePort", ports })).json();
      return [at(made, "spec.ports.0.nodePort"), at(made, "spec.ports.1.nodePort")];
    };
    expect(await numbers("dns", tcpAndUdpPorts(30_053))).toEqual([30_053, 30_053]);
    const [tcp, udp] = await numbers("other-dns", tcpAndUdpPorts());
    expect(tcp).toBe(udp);
  });

  it("keeps its node ports when its manifest is sent again", async () => {
    const spec = { type: "NodePort", ports: PORTS };
    const made = (await create("again", spec)).json();
    const body = { metadata: { name: "again" }, spec };
    const again = await server.send({ method: "PUT", path: `${SERVICES}/again`, body });
    expect(at(again.json(), "spec")).toEqual(at(made, "spec"));
  });

  it("allocates node ports by default if it is a LoadBalancer, unless allocation is disabled", async () => {
    const local = { type: "LoadBalancer", externalTrafficPolicy: "Local", ports: PORTS };
    const made = (await create("balanced", local)).json();
    expect(at(made, "spec.allocateLoadBalancerNodePorts")).toBe(true);
    expect(at(made, "spec.healthCheckNodePort")).toBeGreaterThanOrEqual(30_000);
    const direct = { type: "LoadBalancer", allocateLoadBalancerNodePorts: false, ports: PORTS };
    const other = (await create("direct", direct)).json();
    expect(at(other, "spec.ports.0.nodePort")).toBeUndefined();
  });

  it("has a default session affinity timeout of three hours", async () => {
    const made = await create("sticky", { sessionAffinity: "ClientIP", ports: PORTS });
    expect(at(made.json(), "spec.sessionAffinityConfig.clientIP.timeoutSeconds")).toBe(10_800);
  });

  it("with external IPs gets a default external traffic policy", async () => {
    const made = await create("outside", { externalIPs: ["192.0.2.1"], ports: PORTS });
    expect(at(made.json(), "spec.externalTrafficPolicy")).toBe("Cluster");
  });

  it("that is headless and has no selector gets both IP families", async () => {
    const made = await create("open", { clusterIP: "None" });
    expect(at(made.json(), "spec")).toMatchObject({
      clusterIPs: ["None"],
      ipFamilies: ["IPv4", "IPv6"],
      ipFamilyPolicy: "RequireDualStack",
    });
  });

  it("shows an address and a port in a dry run, but allocates neither", async () => {
    const spec = { type: "NodePort", ports: [{ port: 80, nodePort: 30_777 }] };
    const body = { metadata: { name: "tried" }, spec };
    const path = `${SERVICES}?dryRun=All`;
    const shown = (await server.send({ method: "POST", path, body })).json();
    expect(textAt(shown, "spec.clusterIP")).toMatch(/^10\.96\./);
    const real = await create("real", { ...spec, clusterIP: at(shown, "spec.clusterIP") });
    expect(real.status).toBe(201);
  });

  it("releases its address when it becomes an ExternalName", async () => {
    const ip = at((await create("named", { ports: PORTS })).json(), "spec.clusterIP");
    const named = await patch("named", { type: "ExternalName", externalName: "example.com" });
    for (const field of ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"])
      expect(at(named.json(), `spec.${field}`)).toBeUndefined();
    expect((await create("heir", { clusterIP: ip, ports: PORTS })).status).toBe(201);
    const taken = await create("late", { clusterIP: ip, ports: PORTS });
    expect(taken.json()).toMatchObject({
      code: 422,
      details: { kind: "Service", name: "late" },
      message: `Service "late" is invalid: spec.clusterIPs: Invalid value: ["${String(ip)}"]: failed to allocate IP ${String(ip)}: provided IP is already allocated`,
    });
  });

  it.each([
    [
      { clusterIP: "1.2.3.4", ports: PORTS },
      'spec.clusterIPs: Invalid value: ["1.2.3.4"]: failed to allocate IP 1.2.3.4: the provided IP (1.2.3.4) is not in the valid range. The range of valid IPs is 10.96.0.0/16',
    ],
    [
      { clusterIP: "here", ports: PORTS },
      'spec.clusterIPs[0]: Invalid value: "here": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
    ],
    [
      { type: "NodePort", ports: [{ port: 80, nodePort: 1 }] },
      "spec.ports[0].nodePort: Invalid value: 1: provided port is not in the valid range. The range of valid ports is 30000-32767",
    ],
    [
      { ports: [{ port: 80, nodePort: 30_500 }] },
      "spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'",
    ],
    [{ type: "ExternalName" }, "spec.externalName: Required value"],
    [
      { clusterIPs: ["10.96.0.77"], ports: PORTS },
      'spec.clusterIPs: Invalid value: ["10.96.0.77"]: must be empty when `clusterIP` is not specified',
    ],
    [
      { ipFamilies: ["IPv6"], ports: PORTS },
      'spec.ipFamilies[0]: Invalid value: "IPv6": not configured on this cluster',
    ],
    [
      { ipFamilyPolicy: "RequireDualStack", ports: PORTS },
      'spec.ipFamilyPolicy: Invalid value: "RequireDualStack": this cluster is not configured for dual-stack services',
    ],
    [
      { ports: [{ port: 80, protocol: "HTTP" }] },
      'spec.ports[0].protocol: Unsupported value: "HTTP": supported values: "SCTP", "TCP", "UDP"',
    ],
    [
      {
        ports: [
          { name: "a", port: 80 },
          { name: "b", port: 80 },
        ],
      },
      'spec.ports[1]: Duplicate value: {"protocol":"TCP","port":80}',
    ],
  ])("is refused: %j", async (spec, why) => {
    const answer = (await create("bad", spec)).json();
    expect(at(answer, "message")).toBe(`Service "bad" is invalid: ${why}`);
  });
});
