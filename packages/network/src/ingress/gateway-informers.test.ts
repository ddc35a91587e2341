import { GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES, REFERENCE_GRANTS } from "@sagong/api";
import type { ControllerContext } from "@sagong/client/controller";
import { expect, it } from "vitest";
import { discoverGatewayApi } from "./gateway-informers.ts";

it.each([
  [["v1beta1", "v1"], { grantVersion: "v1" }],
  [["v1beta1"], { grantVersion: "v1beta1" }],
  [[], undefined],
])("discoverGatewayApi() with ReferenceGrants in %j returns %j", async (versions, expected) => {
  const grants = versions.map((version) => ({ ...REFERENCE_GRANTS, version }));
  const resources = () => Promise.resolve([GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES, ...grants]);
  const context = { client: { resources } } as unknown as ControllerContext;
  expect(await discoverGatewayApi(context, new AbortController().signal)).toEqual(expected);
});
