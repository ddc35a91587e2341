import { ON_DEMAND } from "@sagong/api/extensions";
import { expect, it } from "vitest";
import { onDemandEndpoint } from "./on-demand-endpoint.ts";

it("onDemandEndpoint() returns the service's address if its workload can scale to zero", () => {
  const spec = { clusterIP: "10.96.0.10" };
  const annotations = { [ON_DEMAND]: "web" };
  expect(onDemandEndpoint({ metadata: { annotations }, spec }, 80)).toEqual({
    address: "10.96.0.10",
    port: 80,
  });
  expect(onDemandEndpoint({ metadata: {}, spec }, 80)).toBeUndefined();
  const headless = { clusterIP: "None" };
  expect(onDemandEndpoint({ metadata: { annotations }, spec: headless }, 80)).toBeUndefined();
});
