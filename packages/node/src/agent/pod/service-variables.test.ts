import type { Stored } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { serviceVariables } from "./service-variables.ts";

const service = (namespace: string, name: string, clusterIP: string): Stored<Service> =>
  asStored({
    metadata: { namespace, name },
    spec: {
      clusterIP,
      ports: [
        { port: 53, protocol: "UDP" },
        { name: "more", port: 80 },
      ],
    },
  });
const pod = (enableServiceLinks: boolean): Pod => ({
  metadata: { namespace: "ns" },
  spec: { enableServiceLinks, containers: [] },
});

const SERVICES = [
  service("ns", "my-dns", "10.96.0.10"),
  service("ns", "headless", "None"),
  service("other", "far", "10.96.0.11"),
  service("default", "kubernetes", "10.96.0.1"),
];

describe("serviceVariables()", () => {
  it("sets the kubelet's Docker link variables for each service with a cluster IP", () => {
    const variables = serviceVariables(pod(true), { services: SERVICES, apiServer: undefined });
    expect(variables).toMatchObject({
      MY_DNS_SERVICE_HOST: "10.96.0.10",
      MY_DNS_SERVICE_PORT: "53",
      MY_DNS_SERVICE_PORT_MORE: "80",
      MY_DNS_PORT: "udp://10.96.0.10:53",
      MY_DNS_PORT_53_UDP: "udp://10.96.0.10:53",
      MY_DNS_PORT_80_TCP_PROTO: "tcp",
      MY_DNS_PORT_80_TCP_PORT: "80",
      MY_DNS_PORT_80_TCP_ADDR: "10.96.0.10",
      KUBERNETES_SERVICE_HOST: "10.96.0.1",
    });
    expect(Object.keys(variables).filter((name) => /^(HEADLESS|FAR)/.test(name))).toEqual([]);
  });

  it("sets the API server's variables even if service links are disabled", () => {
    const apiServer = { host: "127.0.0.1", port: 6443 };
    expect(serviceVariables(pod(false), { services: SERVICES, apiServer })).toEqual({
      KUBERNETES_SERVICE_HOST: "127.0.0.1",
      KUBERNETES_SERVICE_PORT: "6443",
      KUBERNETES_SERVICE_PORT_HTTPS: "6443",
      KUBERNETES_PORT: "tcp://127.0.0.1:6443",
      KUBERNETES_PORT_6443_TCP: "tcp://127.0.0.1:6443",
      KUBERNETES_PORT_6443_TCP_PROTO: "tcp",
      KUBERNETES_PORT_6443_TCP_PORT: "6443",
      KUBERNETES_PORT_6443_TCP_ADDR: "127.0.0.1",
    });
  });
});
