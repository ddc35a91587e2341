import { describe, expect, it } from "vitest";
import type { Endpoints, EndpointSubset } from "../../gen/core-v1.ts";
import type { EndpointSlice } from "../../gen/discovery-v1.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { ENDPOINT_SLICE } from "../discovery/endpoint-slice.ts";
import { ENDPOINTS } from "./endpoints.ts";

const metadata = { name: "e", namespace: "default" };
const PORT = "must be between 1 and 65535, inclusive";
const IP = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";

describe("endpoints", () => {
  const endpoints = (subset: EndpointSubset): Endpoints => ({ metadata, subsets: [subset] });
  const ports = [{ port: 80 }];
  const addresses = [{ ip: "10.1.1.1" }];

  it.each([
    [
      { addresses: [{ ip: "x" }], ports },
      [
        `subsets[0].addresses[0].ip: Invalid value: "x": ${IP}`,
        'subsets[0].addresses[0].ip: Invalid value: "x": must be a valid IP address',
      ],
    ],
    [
      { addresses: [{ ip: "169.254.1.1" }], ports },
      [
        'subsets[0].addresses[0].ip: Invalid value: "169.254.1.1": may not be in the link-local range (169.254.0.0/16, fe80::/10)',
      ],
    ],
    [{ ports }, ["subsets[0]: Required value: must specify `addresses` or `notReadyAddresses`"]],
    [{ addresses, ports: [{ port: 0 }] }, [`subsets[0].ports[0].port: Invalid value: 0: ${PORT}`]],
    [
      { addresses, ports: [{ port: 80 }, { port: 81, name: "a" }] },
      ["subsets[0].ports[0].name: Required value"],
    ],
  ])("are refused: %j", (subset, why) => {
    expect(errorsOf(ENDPOINTS, endpoints(subset))).toEqual(why);
  });

  it("may use loopback addresses, because pods in this cluster can have them", () => {
    const local = [{ ip: "127.0.0.1" }];
    expect(errorsOf(ENDPOINTS, endpoints({ addresses: local, ports }))).toEqual([]);
  });
});

describe("an endpoint slice", () => {
  /** Takes any object, because users can write wrong types. */
  const slice = (more: object): EndpointSlice => ({
    metadata,
    addressType: "IPv4",
    endpoints: [],
    ...more,
  });

  it.each([
    [{ addressType: "" }, ["addressType: Required value"]],
    [
      { addressType: "Foo" },
      ['addressType: Unsupported value: "Foo": supported values: "FQDN", "IPv4", "IPv6"'],
    ],
    [
      { endpoints: [{ addresses: ["x"] }] },
      [`endpoints[0].addresses[0]: Invalid value: "x": ${IP}`],
    ],
    [
      { endpoints: [{ addresses: ["2001:db8::1"] }] },
      ['endpoints[0].addresses: Invalid value: "2001:db8::1": must be an IPv4 address'],
    ],
    [
      { endpoints: [{ addresses: [] }] },
      ["endpoints[0].addresses: Required value: must contain at least 1 address"],
    ],
    [{ ports: [{ port: 80 }, { port: 81 }] }, ['ports[1].name: Duplicate value: ""']],
    [
      { ports: [{ port: 80, protocol: "Foo" }] },
      ['ports[0].protocol: Unsupported value: "Foo": supported values: "SCTP", "TCP", "UDP"'],
    ],
  ])("is refused: %j", (more, why) => {
    expect(errorsOf(ENDPOINT_SLICE, slice(more))).toEqual(why);
  });

  it("may use loopback addresses, and cannot change its address type", () => {
    const before = slice({ endpoints: [{ addresses: ["127.0.0.1"] }] });
    expect(errorsOf(ENDPOINT_SLICE, before)).toEqual([]);
    expect(errorsOf(ENDPOINT_SLICE, slice({ addressType: "IPv6" }), before)).toEqual([
      'addressType: Invalid value: "IPv6": field is immutable',
    ]);
  });
});
