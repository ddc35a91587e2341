/**
 * Connects the API server to a service of the cluster. Pods are reached through their node agents,
 * as for services/proxy. Endpoints that are not pods are reached at their address.
 */
import { once } from "node:events";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { isApiError } from "@sagong/api";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { ENDPOINT_SLICE, SERVICE, SERVICE_LABEL } from "@sagong/api/kinds";
import type { Random } from "@sagong/base";
import { connectToTarget, type DialDependencies } from "./connect-to-target.ts";
import { proxyTarget } from "./proxy-target.ts";
import type { ServicePort } from "../../webhook/service-agent.ts";

export interface ServiceDialDependencies extends DialDependencies {
  readonly random: Random;
}

/** Rejects with `ApiError` if the service does not exist or has no endpoints. */
export async function connectToService(
  service: ServicePort,
  dialler: ServiceDialDependencies,
): Promise<Duplex> {
  const { namespace, name, port } = service;
  try {
    const subject = { resource: "services", namespace, id: `${name}:${port}` };
    const target = await proxyTarget(subject, dialler);
    return (await connectToTarget(target, dialler)).connection;
  } catch (error) {
    const address = isApiError(error, "ServiceUnavailable")
      ? await addressOf(service, dialler)
      : undefined;
    if (!address) throw error;
    const connection = connect(address);
    // No other code handles errors after the connection has ended.
    connection.on("error", () => connection.destroy());
    try {
      await once(connection, "connect", { signal: dialler.signal });
    } catch (failure) {
      connection.destroy();
      throw failure;
    }
    return connection;
  }
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/** The address of a manually created endpoint, or of an ExternalName service. */
async function addressOf(
  { namespace, name, port }: ServicePort,
  { registry, random }: ServiceDialDependencies,
): Promise<Address | undefined> {
  const { spec } = await registry.get(SERVICE, { namespace, name });
  if (spec?.type === "ExternalName") return { host: spec.externalName ?? "", port };
  const portName = spec?.ports?.find((one) => one.port === port)?.name ?? "";
  const labelSelector = `${SERVICE_LABEL}=${name}`;
  const { items } = await registry.list(ENDPOINT_SLICE, { namespace, labelSelector });
  const found = (items as readonly EndpointSlice[]).flatMap((slice) =>
    nonPodAddresses(slice, portName),
  );
  return found.length === 0 ? undefined : found[random.nextUint32() % found.length];
}

function nonPodAddresses({ endpoints, ports = [] }: EndpointSlice, portName: string): Address[] {
  const port = ports.find(({ name = "" }) => name === portName)?.port;
  if (port === undefined) return [];
  return endpoints
    .filter(({ conditions, targetRef }) => !targetRef && conditions?.ready !== false)
    .flatMap(({ addresses }) => addresses.map((host) => ({ host, port })));
}
