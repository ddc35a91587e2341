import { describe, expect, it } from "vitest";
import type { Pod, Service } from "../gen/core-v1.ts";
import type { EndpointSlice } from "../gen/discovery-v1.ts";
import type { KubeObject } from "../resource.ts";
import { EVENT } from "./core/event.ts";
import { NODE } from "./core/node.ts";
import { POD } from "./core/pod.ts";
import { SERVICE } from "./core/service.ts";
import { ENDPOINT_SLICE } from "./discovery/endpoint-slice.ts";
import type { KindDefinition } from "./kind-definition.ts";

const NOW_MS = Date.parse("2026-01-01T00:01:00Z");

function cell<T extends KubeObject>(
  kind: KindDefinition<T>,
  column: string,
  object: T,
): ReturnType<KindDefinition["columns"][number]["cell"]> | undefined {
  return kind.columns.find(({ name }) => name === column)?.cell(object, NOW_MS);
}

describe("a pod's row", () => {
  const pod = (status: Pod["status"], spec: object = {}): Pod => ({
    metadata: { name: "p" },
    spec: { containers: [{ name: "c" }], ...spec },
    status,
  });

  it("shows SchedulingGated while the pod has scheduling gates", () => {
    const reason = "SchedulingGated";
    const conditions = [{ type: "PodScheduled", status: "False", reason }];
    expect(cell(POD, "Status", pod({ phase: "Pending", conditions }))).toBe(reason);
  });

  it("counts init container restarts only until initialization ends", () => {
    const ended = { exitCode: 1, finishedAt: "2026-01-01T00:00:57Z" };
    const init = {
      name: "i",
      ready: false,
      restartCount: 2,
      image: "x",
      imageID: "",
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: ended },
    };
    const initContainers = [{ name: "i" }];
    const waiting = pod({ phase: "Pending", initContainerStatuses: [init] }, { initContainers });
    expect(cell(POD, "Restarts", waiting)).toBe("2 (3s ago)");
    const done = { ...init, state: { terminated: { exitCode: 0 } } };
    const running = pod({ phase: "Running", initContainerStatuses: [done] }, { initContainers });
    expect(cell(POD, "Restarts", running)).toBe("0");
  });
});

describe("the row of a pod with two terminated containers", () => {
  const ended = (name: string, exitCode: number, more: object = {}) => ({
    name,
    ready: false,
    restartCount: 0,
    image: "x",
    imageID: "",
    state: { terminated: { exitCode, reason: exitCode === 0 ? "Completed" : "Error", ...more } },
  });
  const pod = (...containerStatuses: ReturnType<typeof ended>[]): Pod => ({
    metadata: { name: "p" },
    spec: { containers: containerStatuses.map(({ name }) => ({ name })) },
    status: { phase: "Failed", containerStatuses },
  });

  it("shows Error if either container failed", () => {
    expect(cell(POD, "Status", pod(ended("a", 0), ended("b", 1)))).toBe("Error");
    expect(cell(POD, "Status", pod(ended("a", 1), ended("b", 0)))).toBe("Error");
    expect(cell(POD, "Status", pod(ended("a", 0), ended("b", 0)))).toBe("Completed");
  });

  it("shows the terminating signal if no reason is known", () => {
    const killed = ended("b", 137, { reason: undefined, signal: 9 });
    expect(cell(POD, "Status", pod(ended("a", 0), killed))).toBe("Signal:9");
  });
});

describe("the row of a pod whose sidecar was stopped", () => {
  it("shows how the main container ended", () => {
    const ended = (name: string, reason: string) => ({
      name,
      ready: false,
      restartCount: 0,
      image: "x",
      imageID: "",
      state: { terminated: { exitCode: 143, reason } },
    });
    const stopped: Pod = {
      metadata: { name: "p" },
      spec: {
        containers: [{ name: "c" }],
        initContainers: [{ name: "side", restartPolicy: "Always" }],
      },
      status: {
        phase: "Failed",
        conditions: [{ type: "Initialized", status: "True" }],
        initContainerStatuses: [ended("side", "Error")],
        containerStatuses: [ended("c", "OOMKilled")],
      },
    };
    expect(cell(POD, "Status", stopped)).toBe("OOMKilled");
    const [main] = stopped.status?.containerStatuses ?? [];
    const running = { ...stopped.status, containerStatuses: main ? [{ ...main, state: {} }] : [] };
    const well: Pod = { ...stopped, status: running };
    expect(cell(POD, "Status", well)).toBe("Init:Error");
  });
});

describe("a service's row", () => {
  const external = (spec: Service["spec"], status?: Service["status"]) =>
    cell(SERVICE, "External-IP", { metadata: { name: "s" }, spec, status } as Service); // A complete service.

  it("shows its external addresses", () => {
    expect(external({ type: "ClusterIP" })).toBe("<none>");
    expect(external({ type: "LoadBalancer" })).toBe("<pending>");
    const ingress = [{ ip: "192.0.2.1" }, { hostname: "lb.example.com" }];
    expect(external({ type: "LoadBalancer" }, { loadBalancer: { ingress } })).toBe(
      "192.0.2.1,lb.example.com",
    );
    expect(external({ type: "ExternalName", externalName: "example.com" })).toBe("example.com");
  });

  it("shows addresses and selectors in the same order each time", () => {
    const ingress = [{ ip: "192.0.2.2" }, { ip: "192.0.2.1" }, { ip: "192.0.2.2" }];
    const spec = { type: "LoadBalancer", externalIPs: ["192.0.2.0"] };
    expect(external(spec, { loadBalancer: { ingress } })).toBe("192.0.2.1,192.0.2.2,192.0.2.0");
    const service: Service = { metadata: {}, spec: { selector: { b: "2", a: "1" } } };
    expect(cell(SERVICE, "Selector", service)).toBe("a=1,b=2");
    expect(cell(SERVICE, "Selector", { metadata: {} })).toBe("<none>");
  });
});

describe("a node's row", () => {
  it("shows its roles from the current labels and the legacy label", () => {
    const labels = {
      "node-role.kubernetes.io/worker": "",
      "node-role.kubernetes.io/control-plane": "",
      "kubernetes.io/role": "edge",
    };
    expect(cell(NODE, "Roles", { metadata: { labels } })).toBe("control-plane,edge,worker");
    expect(cell(NODE, "Roles", { metadata: {} })).toBe("<none>");
  });
});

describe("an event's row", () => {
  const event = (more: object) => ({ metadata: {}, involvedObject: { kind: "Pod" }, ...more });

  it("shows the reporting component and host", () => {
    const source = (more: object) => cell(EVENT, "Source", event(more));
    expect(source({ source: { component: "kubelet", host: "node-1" } })).toBe("kubelet, node-1");
    const reporter = { reportingComponent: "scheduler", reportingInstance: "scheduler-0" };
    expect(source({ ...reporter, source: {} })).toBe("scheduler, scheduler-0");
    expect(source({})).toBe("");
  });

  it("shows the first timestamp as the last-seen time if there is no later timestamp", () => {
    const firstTimestamp = "2026-01-01T00:00:57Z";
    const metadata = { creationTimestamp: "2026-01-01T00:00:00Z" };
    expect(cell(EVENT, "Last Seen", event({ metadata, firstTimestamp }))).toBe("3s");
    expect(cell(EVENT, "Last Seen", event({ metadata }))).toBe("<unknown>");
    expect(cell(EVENT, "Object", event({}))).toBe("pod");
  });
});

describe("an endpoint slice's row", () => {
  it("shows three addresses and a count of the rest", () => {
    const slice = (...addresses: string[]): EndpointSlice => ({
      metadata: { name: "s" },
      addressType: "IPv4",
      endpoints: addresses.map((address) => ({ addresses: [address] })),
    });
    const endpointsCell = (one: EndpointSlice) => cell(ENDPOINT_SLICE, "Endpoints", one);
    expect(endpointsCell(slice())).toBe("<unset>");
    expect(endpointsCell(slice("10.0.0.1", "10.0.0.2", "10.0.0.3"))).toBe(
      "10.0.0.1,10.0.0.2,10.0.0.3",
    );
    expect(endpointsCell(slice("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5"))).toBe(
      "10.0.0.1,10.0.0.2,10.0.0.3 + 2 more...",
    );
  });
});
