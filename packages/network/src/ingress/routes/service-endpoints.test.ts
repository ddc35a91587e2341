import { ON_DEMAND } from "@sagong/api/extensions";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { expect, it } from "vitest";
import { serviceEndpoints } from "./service-endpoints.ts";

it("serviceEndpoints() returns the ready pods, or the address of an on-demand service", () => {
  const slice: EndpointSlice = {
    metadata: {},
    addressType: "IPv4",
    ports: [{ port: 8080 }],
    endpoints: [
      { addresses: ["10.244.0.1"] },
      { addresses: ["10.244.0.2"], conditions: { ready: false } },
    ],
  };
  const spec = { clusterIP: "10.96.0.10", ports: [{ port: 80 }] };
  const addressesOf = (annotations: Readonly<Record<string, string>>): readonly string[] =>
    serviceEndpoints({ metadata: { annotations }, spec }, [slice], 80).endpoints.map(
      ({ address, port }) => `${address}:${port}`,
    );
  expect(addressesOf({})).toEqual(["10.244.0.1:8080"]);
  expect(addressesOf({ [ON_DEMAND]: "web" })).toEqual(["10.96.0.10:80"]);
});
