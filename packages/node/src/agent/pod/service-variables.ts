/** Environment variables that describe services to a container (the kubelet's envvars). Pure. */
import type { Stored } from "@sagong/api";
import type { Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import { urlHost } from "@sagong/base";

export interface ServiceVariablesOptions {
  readonly services: readonly Stored<Service>[];
  /**
   * Replaces the address of the service `kubernetes`, because that address may not be reachable
   * from this node.
   */
  readonly apiServer: { readonly host: string; readonly port: number } | undefined;
}

/**
 * Returns the variables for the service `kubernetes`, and for all services in the pod's namespace
 * that have an address. If `enableServiceLinks` is false, only `kubernetes` is included.
 */
export function serviceVariables(
  { metadata, spec }: Pod,
  { services, apiServer }: ServiceVariablesOptions,
): Readonly<Record<string, string>> {
  const hasLinks = spec?.enableServiceLinks !== false;
  const variables: Record<string, string> = {};
  const isMaster = (one: Service): boolean =>
    one.metadata.namespace === "default" && one.metadata.name === "kubernetes";
  for (const service of services) {
    const isLinked = hasLinks && service.metadata.namespace === metadata.namespace;
    if (isMaster(service) ? !apiServer : isLinked)
      Object.assign(variables, variablesOf(service.metadata.name, service.spec));
  }
  if (!apiServer) return variables;
  const ports = [{ name: "https", port: apiServer.port }];
  return { ...variables, ...variablesOf("kubernetes", { clusterIP: apiServer.host, ports }) };
}

function variablesOf(service: string, spec: Service["spec"]): Readonly<Record<string, string>> {
  const { clusterIP: host = "", ports = [] } = spec ?? {};
  const [first] = ports;
  if (host === "" || host === "None" || !first) return {};
  const name = variableName(service);
  const named = ports.flatMap((port) =>
    port.name ? [[`${name}_SERVICE_PORT_${variableName(port.name)}`, String(port.port)]] : [],
  );
  return {
    [`${name}_SERVICE_HOST`]: host,
    [`${name}_SERVICE_PORT`]: String(first.port),
    ...Object.fromEntries(named),
    [`${name}_PORT`]: urlOf(host, first),
    ...Object.assign({}, ...ports.map((port) => linkVariables(name, host, port))),
  };
}

/** Variables in the format of Docker's links. */
function linkVariables(
  service: string,
  host: string,
  port: ServicePort,
): Readonly<Record<string, string>> {
  const { protocol = "TCP" } = port;
  const prefix = `${service}_PORT_${port.port}_${protocol.toUpperCase()}`;
  return {
    [prefix]: urlOf(host, port),
    [`${prefix}_PROTO`]: protocol.toLowerCase(),
    [`${prefix}_PORT`]: String(port.port),
    [`${prefix}_ADDR`]: host,
  };
}

function urlOf(host: string, { protocol = "TCP", port }: ServicePort): string {
  const address = urlHost(host);
  return `${protocol.toLowerCase()}://${address}:${port}`;
}

function variableName(name: string): string {
  return name.replaceAll("-", "_").toUpperCase();
}
