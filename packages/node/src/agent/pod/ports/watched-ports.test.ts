import type { Container, Pod, Service } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { watchedPorts } from "./watched-ports.ts";

const pod = (containers: readonly Container[], spec: object = {}): Pod => ({
  metadata: { namespace: "ns", name: "p", labels: { app: "a" } },
  spec: { containers, ...spec },
});
const service = (targetPort: number | string, selector: Record<string, string>): Service => ({
  metadata: { namespace: "ns", name: "s" },
  spec: { selector, ports: [{ port: 80, targetPort }] },
});
const texts = (of: Pod, services: readonly Service[] = []): string[] =>
  watchedPorts(of, services).map(
    ({ container, port, protocol, isHostPort }) =>
      `${container} ${port}/${protocol}${isHostPort ? " of the host" : ""}`,
  );

describe("watchedPorts()", () => {
  it("returns declared and probed ports, without duplicates", () => {
    const web: Container = {
      name: "web",
      ports: [
        { name: "http", containerPort: 1 },
        { containerPort: 2, protocol: "UDP" },
      ],
      readinessProbe: { httpGet: { port: "http" } },
      livenessProbe: { grpc: { port: 3 } },
      startupProbe: { tcpSocket: { port: 4, host: "elsewhere" } },
    };
    expect(texts(pod([web, { name: "side", ports: [{ containerPort: 5 }] }]))).toEqual([
      "web 1/TCP",
      "web 2/UDP",
      "web 3/TCP",
      "side 5/TCP",
    ]);
  });

  it("includes the target ports of matching services, even if the pod declares none", () => {
    const services = [
      service(8, { app: "a" }),
      service(9, { app: "b" }),
      service("no", { app: "a" }),
    ];
    expect(texts(pod([{ name: "web" }]), services)).toEqual(["web 8/TCP"]);
  });

  it("marks host ports if the pod requests them", () => {
    const ports = [
      { containerPort: 1, hostPort: 1 },
      { containerPort: 2, hostPort: 3 },
    ];
    expect(texts(pod([{ name: "web", ports }]))).toEqual(["web 1/TCP of the host", "web 2/TCP"]);
    const shared = pod([{ name: "web", ports: [{ containerPort: 1 }] }], { hostNetwork: true });
    expect(texts(shared)).toEqual(["web 1/TCP of the host"]);
  });
});
