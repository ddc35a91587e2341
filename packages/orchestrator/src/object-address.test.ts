import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { podAddress, serviceAddress } from "./object-address.ts";

const metadata = { name: "web", namespace: "default" };

it.each([
  ["10.0.0.7", "10.0.0.7:8080"],
  ["fd00::7", "[fd00::7]:8080"],
])("formats the address of a pod at %s for a URL", (ip, address) => {
  const ports = [{ containerPort: 8080 }];
  const pod: Pod = {
    metadata,
    spec: { containers: [{ name: "main", ports }] },
    status: { podIP: ip },
  };
  expect(podAddress(pod, undefined)).toBe(address);
  const service: Service = { metadata, spec: { ports: [{ port: 80 }] } };
  const endpoints: Endpoints = {
    metadata,
    subsets: [{ addresses: [{ ip }], ports: [{ port: 8080 }] }],
  };
  expect(serviceAddress(service, endpoints, 80)).toBe(address);
});
