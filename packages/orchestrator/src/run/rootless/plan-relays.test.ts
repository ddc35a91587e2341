import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import {
  type Listener,
  gatewayRelays,
  machineRelays,
  objectRelays,
  type DesiredRelay,
} from "./plan-relays.ts";

const NODE = "192.0.2.1";

function describeRelays(relays: readonly DesiredRelay[]): readonly string[] {
  return relays.map(({ protocol, from, to }) => `${protocol} ${from.host} ${from.port} ${to.host}`);
}

describe("objectRelays()", () => {
  it("forwards TCP and UDP node ports to the node", () => {
    const ports = [
      { port: 80, nodePort: 30_080 },
      { port: 53, nodePort: 30_053, protocol: "UDP" },
      { port: 9, nodePort: 30_009, protocol: "SCTP" },
      { port: 443 },
    ];
    const service: Service = { metadata: { name: "web" }, spec: { ports } };
    expect(describeRelays(objectRelays({ services: [service], pods: [] }, NODE))).toEqual([
      `TCP 127.0.0.1 30080 ${NODE}`,
      `UDP 127.0.0.1 30053 ${NODE}`,
    ]);
  });

  it("forwards host ports to their pods until the pods have finished", () => {
    const pod = (hostPort: number, hostNetwork: boolean, phase: string): Pod => ({
      metadata: { name: "web" },
      spec: {
        hostNetwork,
        containers: [{ name: "web", ports: [{ containerPort: 80, hostPort }] }],
      },
      status: { phase },
    });
    const pods = [pod(81, false, "Running"), pod(80, true, "Pending"), pod(82, false, "Failed")];
    expect(describeRelays(objectRelays({ services: [], pods }, NODE))).toEqual([
      `TCP 127.0.0.1 81 ${NODE}`,
      "TCP 127.0.0.1 80 127.0.0.1",
    ]);
  });
});

it("machineRelays() relays TCP and DNS servers on localhost, but not the cluster's own ports", () => {
  const listeners: readonly Listener[] = [
    { protocol: "TCP", address: "0.0.0.0", port: 5_000 },
    { protocol: "TCP", address: "127.0.0.1", port: 6_443 },
    { protocol: "TCP", address: "10.0.0.7", port: 22 },
    { protocol: "UDP", address: "127.0.0.53", port: 53 },
    { protocol: "UDP", address: "0.0.0.0", port: 40_000 },
  ];
  expect(describeRelays(machineRelays(listeners, new Set([6_443])))).toEqual([
    "TCP 127.0.0.1 5000 127.0.0.1",
    "UDP 127.0.0.53 53 127.0.0.53",
  ]);
});

it("gatewayRelays() connects pods only to servers that listen on all addresses", () => {
  const listeners = [
    { protocol: "TCP", address: "0.0.0.0", port: 3000 },
    { protocol: "TCP", address: "::", port: 3000 },
    { protocol: "TCP", address: "127.0.0.1", port: 5432 },
    { protocol: "TCP", address: "0.0.0.0", port: 30_080 },
  ] as const;
  const [taken, node] = [new Set([30_080]), "192.0.2.1"];
  expect(gatewayRelays(listeners, taken, { node, machine: "10.0.0.7" })).toEqual([
    { protocol: "TCP", from: { host: node, port: 3000 }, to: { host: "10.0.0.7", port: 3000 } },
  ]);
  expect(gatewayRelays(listeners, taken, { node, machine: undefined })).toEqual([]);
});
