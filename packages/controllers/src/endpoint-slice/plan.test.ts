import { controllerAddOns } from "@sagong/addons/controllers";
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Container, Node, Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { planEndpoints } from "./legacy-endpoints.ts";
import { planEndpointSlices } from "./plan.ts";

function service(spec: Partial<NonNullable<Service["spec"]>> = {}): Stored<Service> {
  return asStored({
    metadata: { namespace: "default", name: "web", uid: "svc", labels: { team: "t" } },
    spec: {
      selector: { app: "web" },
      ports: [{ name: "http", port: 80, targetPort: 8080 }],
      ...spec,
    },
  });
}

interface PodOptions {
  readonly ip?: string;
  /** Address in the second IP family. */
  readonly second?: string;
  readonly ready?: boolean;
  readonly going?: boolean;
  readonly phase?: string;
  readonly app?: string;
  readonly port?: number;
  readonly hostname?: string;
}

function pod(name: string, traits: PodOptions = {}): Stored<Pod> {
  const { ip = "10.0.0.1", ready = true, going = false, phase = "Running", app = "web" } = traits;
  const { port, hostname, second } = traits;
  const ports = port === undefined ? [] : [{ name: "serve", containerPort: port }];
  return asStored({
    metadata: {
      namespace: "default",
      name,
      uid: `uid-${name}`,
      labels: { app },
      ...(going ? { deletionTimestamp: "2026-01-01T00:00:00Z" } : {}),
    },
    spec: {
      nodeName: "node-1",
      containers: [{ name: "c", ports }],
      ...(hostname === undefined ? {} : { hostname, subdomain: "web" }),
    },
    status: {
      phase,
      ...(ip === "" ? {} : { podIP: ip }),
      ...(second === undefined ? {} : { podIPs: [{ ip }, { ip: second }] }),
      conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
    },
  });
}

/** The only node, which is in a zone. */
const nodeOf = (name: string): Node | undefined =>
  name === "node-1"
    ? { metadata: { name, labels: { "topology.kubernetes.io/zone": "z1" } } }
    : undefined;

function slicesOf(of: Stored<Service>, pods: readonly Stored<Pod>[]): readonly EndpointSlice[] {
  const slices = planEndpointSlices(of, { pods, nodeOf });
  if (!slices) throw new Error("The service's endpoints are not ours to make");
  return slices;
}

/** The conditions of each pod's endpoint: r(eady), s(erving), t(erminating). */
function conditionsOf(of: Stored<Service>, pods: readonly Stored<Pod>[]): Record<string, string> {
  const endpoints = slicesOf(of, pods).flatMap((slice) => slice.endpoints);
  return Object.fromEntries(
    endpoints.map(({ targetRef, conditions }) => [
      targetRef?.name ?? "",
      [conditions?.ready && "r", conditions?.serving && "s", conditions?.terminating && "t"]
        .filter((one) => typeof one === "string")
        .join(""),
    ]),
  );
}

describe("planEndpointSlices()", () => {
  it("lists the pods that a service selects, with their target ports", () => {
    const pods = [pod("b", { ip: "10.0.0.2" }), pod("a"), pod("other", { app: "else" })];
    const [slice, ...others] = slicesOf(service(), pods);
    expect(others).toEqual([]);
    expect(slice).toMatchObject({
      addressType: "IPv4",
      metadata: {
        namespace: "default",
        labels: {
          team: "t",
          "kubernetes.io/service-name": "web",
          "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
        },
        ownerReferences: [{ kind: "Service", name: "web", uid: "svc", controller: true }],
      },
      ports: [{ name: "http", protocol: "TCP", port: 8080 }],
      endpoints: [
        {
          addresses: ["10.0.0.1"],
          conditions: { ready: true, serving: true, terminating: false },
          nodeName: "node-1",
          zone: "z1",
          targetRef: { kind: "Pod", namespace: "default", name: "a", uid: "uid-a" },
        },
        { addresses: ["10.0.0.2"] },
      ],
    });
  });

  it("creates slices per IP family, each with the pods that have an address in that family", () => {
    const pods = [pod("a", { second: "fd00::1" }), pod("b", { ip: "10.0.0.2" })];
    const shown = (ipFamilies: readonly string[]): unknown =>
      slicesOf(service({ ipFamilies }), pods).map(({ addressType, endpoints }) => [
        addressType,
        ...endpoints.map(({ addresses }) => addresses.join()),
      ]);
    const [v4, v6] = [
      ["IPv4", "10.0.0.1", "10.0.0.2"],
      ["IPv6", "fd00::1"],
    ];
    expect(shown(["IPv4", "IPv6"])).toEqual([v4, v6]);
    expect(shown(["IPv6"])).toEqual([v6]);
    const both = service({ ipFamilies: ["IPv6", "IPv4"] });
    const names = slicesOf(both, pods).map(({ metadata }) => metadata.name);
    expect(new Set(names).size).toBe(2);
    expect(planEndpoints(both, slicesOf(both, pods)).subsets).toMatchObject([
      { addresses: [{ ip: "fd00::1" }] },
    ]);
  });

  it("sets ready, serving and terminating, and skips finished pods and pods without an IP", () => {
    const pods = [
      pod("ready"),
      pod("starting", { ready: false }),
      pod("ending", { going: true }),
      pod("ending-unready", { going: true, ready: false }),
      pod("no-address", { ip: "" }),
      pod("over", { phase: "Succeeded" }),
    ];
    expect(conditionsOf(service(), pods)).toEqual({
      ready: "rs",
      starting: "",
      ending: "st",
      "ending-unready": "t",
    });
    // With `publishNotReadyAddresses` every endpoint is ready. "serving" still shows the real
    // state.
    expect(conditionsOf(service({ publishNotReadyAddresses: true }), pods)).toEqual({
      ready: "rs",
      starting: "r",
      ending: "rst",
      "ending-unready": "rt",
    });
  });

  it.each([
    [undefined, undefined],
    ["PreferClose", { forZones: [{ name: "z1" }] }],
    ["PreferSameZone", { forZones: [{ name: "z1" }] }],
    ["PreferSameNode", { forZones: [{ name: "z1" }], forNodes: [{ name: "node-1" }] }],
  ])("sets hints on ready endpoints for trafficDistribution %s", (wish, hints) => {
    const near = service({ trafficDistribution: wish });
    const [slice] = slicesOf(near, [pod("a"), pod("b", { ready: false })]);
    expect(slice?.endpoints.map((endpoint) => endpoint.hints)).toEqual([hints, undefined]);
  });

  it("skips a pod whose node is gone, because its address may have been reused", () => {
    const lost = pod("lost");
    const pods = [pod("a"), { ...lost, spec: { containers: [], nodeName: "gone" } }];
    expect(conditionsOf(service(), pods)).toEqual({ a: "rs" });
    const all = service({ publishNotReadyAddresses: true });
    expect(conditionsOf(all, pods)).toEqual({ a: "rs", lost: "rs" });
  });

  it("resolves a named port by protocol, including ports of sidecars", () => {
    const named = service({ ports: [{ port: 53, protocol: "UDP", targetPort: "dns" }] });
    const dns = (containerPort: number, protocol: string): Container => ({
      name: protocol,
      restartPolicy: "Always",
      ports: [{ name: "dns", containerPort, protocol }],
    });
    const spec = {
      nodeName: "node-1",
      containers: [dns(1, "TCP")],
      initContainers: [dns(2, "UDP")],
    };
    const [slice] = slicesOf(named, [{ ...pod("a"), spec }]);
    expect(slice?.ports).toMatchObject([{ port: 2, protocol: "UDP" }]);
  });

  it("uses separate slices for pods whose named ports differ", () => {
    const named = service({ ports: [{ port: 80, targetPort: "serve" }] });
    const slices = slicesOf(named, [
      pod("a", { port: 1 }),
      pod("b", { port: 2 }),
      pod("c", { port: 1 }),
    ]);
    expect(slices.map(({ ports, endpoints }) => [ports?.[0]?.port, endpoints.length])).toEqual([
      [1, 2],
      [2, 1],
    ]);
    expect(new Set(slices.map(({ metadata }) => metadata.name)).size).toBe(2);
  });

  it("puts at most 100 endpoints into a slice, and keeps the names of slices", () => {
    const pods = Array.from({ length: 250 }, (_, i) => pod(`p${String(i).padStart(3, "0")}`));
    const slices = slicesOf(service(), pods);
    expect(slices.map(({ endpoints }) => endpoints.length)).toEqual([100, 100, 50]);
    const names = (all: readonly EndpointSlice[]) => all.map(({ metadata }) => metadata.name);
    expect(names(slicesOf(service(), pods.slice(0, 150)))).toEqual(names(slices).slice(0, 2));
  });

  it("updates only one slice when one pod changes", () => {
    const pods = Array.from({ length: 250 }, (_, i) => pod(`p${String(i).padStart(3, "0")}`));
    const present = slicesOf(service(), pods);
    const after = planEndpointSlices(service(), {
      pods: [...pods.filter(({ metadata }) => metadata.name !== "p007"), pod("a-new-one")],
      nodeOf,
      present,
    });
    const isLike = ({ endpoints }: EndpointSlice, i: number) =>
      equalTrees(endpoints, present[i]?.endpoints);
    expect(after?.map(isLike)).toEqual([false, true, true]);
    expect(after?.[0]?.endpoints.at(-1)?.targetRef?.name).toBe("a-new-one");
  });

  it("creates a slice when the existing slices are full, and deletes empty slices", () => {
    const pods = Array.from({ length: 250 }, (_, i) => pod(`p${String(i).padStart(3, "0")}`));
    const present = slicesOf(service(), pods);
    const [first, second, third] = present.map(({ metadata }) => metadata.name);
    const plannedSlices = (some: readonly Stored<Pod>[]) =>
      planEndpointSlices(service(), { pods: some, nodeOf, present })?.map(
        ({ metadata, endpoints }) => [metadata.name, endpoints.length],
      );
    expect(plannedSlices(pods.slice(100))).toEqual([
      [second, 100],
      [third, 50],
    ]);
    const more = Array.from({ length: 60 }, (_, i) => pod(`q${i}`));
    expect(plannedSlices([...pods, ...more])).toMatchObject([
      [first, 100],
      [second, 100],
      [third, 100],
      [expect.any(String), 10],
    ]);
    expect(new Set(plannedSlices([...pods, ...more])?.map(([name]) => name)).size).toBe(4);
  });

  it("updates the ports of a slice in place, and never lists a pod twice", () => {
    const present = slicesOf(service(), [pod("a")]);
    const other = service({ ports: [{ name: "http", port: 80, targetPort: 9090 }] });
    const twice = [...present, { ...present[0], metadata: { name: "twin" } } as EndpointSlice];
    const [moved, ...more] = planEndpointSlices(other, { pods: [pod("a")], nodeOf, present }) ?? [];
    expect(moved?.metadata.name).toBe(present[0]?.metadata.name);
    expect(more).toEqual([]);
    const once = planEndpointSlices(service(), { pods: [pod("a")], nodeOf, present: twice });
    expect(once).toHaveLength(1);
  });

  it("keeps one empty slice for a service without pods", () => {
    expect(slicesOf(service(), [])).toMatchObject([{ endpoints: [], ports: [{ port: 8080 }] }]);
  });

  it("labels the slices of headless services, and sets the hostnames of endpoints", () => {
    const [slice] = slicesOf(service({ clusterIP: "None" }), [pod("a", { hostname: "h" })]);
    expect(slice?.metadata.labels?.["service.kubernetes.io/headless"]).toBe("");
    expect(slice?.endpoints[0]?.hostname).toBe("h");
  });

  it.each<[string, Service]>([
    ["without a selector", service({ selector: {} })],
    ["of type ExternalName", service({ type: "ExternalName" })],
    [
      "that is being deleted",
      { ...service(), metadata: { name: "web", deletionTimestamp: "2026-01-01T00:00:00Z" } },
    ],
  ])("ignores a service %s", (_what, of) => {
    expect(planEndpointSlices(asStored(of), { pods: [pod("a")], nodeOf })).toBeUndefined();
  });
});

describe("planEndpoints()", () => {
  it("separates ready from unready addresses, and omits terminating pods", () => {
    const pods = [
      pod("a", { ip: "10.0.0.1" }),
      pod("b", { ip: "10.0.0.2", ready: false }),
      pod("c", { ip: "10.0.0.3", going: true }),
    ];
    const { subsets } = planEndpoints(service(), slicesOf(service(), pods));
    expect(subsets).toMatchObject([
      {
        addresses: [{ ip: "10.0.0.1", nodeName: "node-1", targetRef: { name: "a" } }],
        notReadyAddresses: [{ ip: "10.0.0.2" }],
        ports: [{ name: "http", port: 8080, protocol: "TCP" }],
      },
    ]);
    expect(subsets).toHaveLength(1);
    expect(planEndpoints(service(), slicesOf(service(), [])).subsets).toBeUndefined();
  });

  it("truncates to 1,000 addresses, and marks the Endpoints as over capacity", () => {
    const pods = Array.from({ length: 1_001 }, (_, i) =>
      pod(`web-${i}`, { ip: `10.0.${i >> 8}.${i & 255}` }),
    );
    const { metadata, subsets } = planEndpoints(service(), slicesOf(service(), pods));
    expect(subsets?.map(({ addresses }) => addresses?.length)).toEqual([1_000]);
    const capacity = "endpoints.kubernetes.io/over-capacity";
    expect(metadata.annotations).toEqual({ [capacity]: "truncated" });
    const { metadata: fitting } = planEndpoints(service(), slicesOf(service(), pods.slice(1)));
    expect(fitting.annotations).toBeUndefined();
  });
});

it("a pod that loads a dump is not ready, even if its service publishes all addresses", () => {
  const conditions = [{ type: "Ready", status: "False", reason: "LoadingDump" }];
  const loading = { ...pod("db"), status: { podIP: "10.0.0.1", conditions } };
  const [slice] =
    planEndpointSlices(service({ publishNotReadyAddresses: true }), {
      ...controllerAddOns(),
      pods: [asStored(loading)],
      nodeOf: () => undefined,
    }) ?? [];
  expect(slice?.endpoints).toMatchObject([{ conditions: { ready: false, serving: false } }]);
});
