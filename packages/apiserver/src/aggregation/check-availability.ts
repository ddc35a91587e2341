/**
 * Checks whether the server of an APIService answers, with the reasons that kube-aggregator reports
 * (pkg/controllers/status/remote).
 */
import { ENDPOINT_SLICES, ifFound, SERVICES } from "@sagong/api";
import type { APIServiceCondition } from "@sagong/api/gen/apiregistration-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteClient } from "./remote-client.ts";

export type Availability = Pick<APIServiceCondition, "message" | "reason" | "status">;

export interface AvailabilityDependencies {
  readonly client: ObjectClient;
  readonly remote: RemoteClient;
}

export async function checkAvailability(
  api: RemoteApi,
  { client, remote }: AvailabilityDependencies,
): Promise<Availability> {
  const { namespace, name, port } = api.service;
  const subject = `service/${name} in "${namespace}"`;
  const missing = (reason: string, message: string): Availability => {
    return { status: "False", reason, message };
  };
  const service = await ifFound(client.get(SERVICES, { namespace, name }));
  if (!service) return missing("ServiceNotFound", `${subject} is not present`);
  if ((service.spec?.type ?? "ClusterIP") === "ClusterIP") {
    const found = service.spec?.ports?.find((one) => one.port === port);
    if (!found) return missing("ServicePortError", `${subject} is not listening on port ${port}`);
    const labelSelector = `${SERVICE_LABEL}=${name}`;
    const { items } = await client.list(ENDPOINT_SLICES, { namespace, labelSelector });
    const slices = `endpointslices for ${subject}`;
    if (items.length === 0) return missing("EndpointsNotFound", `cannot find ${slices}`);
    const { name: portName = "" } = found;
    if (!items.some((slice) => hasReadyEndpoint(slice, portName)))
      return missing(
        "MissingEndpoints",
        `${slices} have no addresses with port name "${portName}"`,
      );
  }
  const path = `/apis/${api.group}/${api.version}`;
  const url = `https://${name}.${namespace}.svc:${port}${path}`;
  try {
    const { code } = await remote.ask(api, { path, accept: "application/json" });
    if (code >= 200 && code < 300)
      return { status: "True", reason: "Passed", message: "all checks passed" };
    throw new Error(`bad status from ${url}: ${code}`);
  } catch (error) {
    const message = `failing or missing response from ${url}: ${errorText(error)}`;
    return missing("FailedDiscoveryCheck", message);
  }
}

function hasReadyEndpoint({ endpoints, ports = [] }: EndpointSlice, portName: string): boolean {
  return (
    endpoints.some(({ conditions }) => conditions?.ready !== false) &&
    ports.some(({ name = "", port }) => name === portName && port !== undefined)
  );
}
