/** Selects the endpoints for requests to a service port. */
import type { Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { findProtectingAnnotation } from "@sagong/api/kinds";
import { onDemandEndpoint } from "../../proxy/plan/on-demand-endpoint.ts";

export interface ServiceEndpoints {
  readonly endpoints: readonly SocketEndpoint[];
  /** Whether to use HTTP/2. */
  readonly isHttp2: boolean;
  /** Explains why the service cannot have endpoints, regardless of its pods. */
  readonly fault?: string;
}

export interface SocketEndpoint {
  /** Identifies the endpoint and the way to connect to it. */
  readonly key: string;
  /** IP address, or host name of an external service. */
  readonly address: string;
  readonly port: number;
  readonly tls?: EndpointTls;
}

export interface EndpointTls {
  readonly serverName: string;
  /**
   * Whether the certificate is verified. False for pods, because their certificate authority is
   * unknown.
   */
  readonly isVerified: boolean;
}

interface BackendProtocol {
  readonly isHttp2: boolean;
  readonly isTls: boolean;
}

/** Protocols by `appProtocol`, with the names from KEP-3726. */
const SPEECHES: Readonly<Record<string, BackendProtocol>> = {
  "": { isHttp2: false, isTls: false },
  http: { isHttp2: false, isTls: false },
  https: { isHttp2: false, isTls: true },
  grpc: { isHttp2: true, isTls: false },
  grpcs: { isHttp2: true, isTls: true },
  "kubernetes.io/h2c": { isHttp2: true, isTls: false },
  "kubernetes.io/ws": { isHttp2: false, isTls: false },
  "kubernetes.io/wss": { isHttp2: false, isTls: true },
};

/** The protocol for an `appProtocol`. Undefined if it is not supported. */
export function backendProtocolOf(appProtocol = ""): BackendProtocol | undefined {
  return SPEECHES[appProtocol.toLowerCase()];
}

/**
 * The result for an ExternalName service in a namespace that may not use one
 * (`allowsExternalBackends()`).
 */
export const EXTERNAL_FORBIDDEN: ServiceEndpoints = {
  endpoints: [],
  isHttp2: false,
  fault: "the service has the type ExternalName, and its namespace enforces Pod Security",
};

/**
 * Returns the ready endpoints of a service port. If there are none, returns terminating endpoints
 * that still serve. The last pod therefore gets requests until it is gone, even while it is being
 * replaced.
 */
export function serviceEndpoints(
  service: Service | undefined,
  slices: readonly EndpointSlice[],
  wanted: number | string,
  appProtocol?: string,
): ServiceEndpoints {
  const none = (fault: string): ServiceEndpoints => ({ endpoints: [], isHttp2: false, fault });
  if (!service?.spec) return none("the service that the route names does not exist");
  if (findProtectingAnnotation(service.metadata) !== undefined)
    return none(
      "the service is closed, because it has a protecting annotation that cannot be applied",
    );
  const { externalName, ports, type } = service.spec;
  const isExternal = type === "ExternalName";
  const port =
    ports?.find((one) => one.port === wanted || one.name === wanted) ??
    (isExternal && typeof wanted === "number" ? { port: wanted } : undefined);
  if (!port || (port.protocol ?? "TCP") !== "TCP")
    return none("the service has no such TCP port as the route names");
  const spoken = backendProtocolOf(appProtocol ?? port.appProtocol);
  if (!spoken)
    return none(`the service's port has the protocol ${port.appProtocol}, which is not supported`);
  const { isHttp2 } = spoken;
  if (isExternal) {
    const address = externalName ?? "";
    const tls = spoken.isTls ? { serverName: address, isVerified: true } : undefined;
    return { endpoints: [socketEndpoint(address, port.port, tls)], isHttp2 };
  }
  const { namespace, name: own } = service.metadata;
  const serverName = `${own}.${namespace}.svc`;
  const tls = spoken.isTls ? { serverName, isVerified: false } : undefined;
  const front = onDemandEndpoint(service, port.port);
  if (front) return { endpoints: [socketEndpoint(front.address, front.port, tls)], isHttp2 };
  const known = slices.flatMap(({ endpoints, ports: open, addressType }) => {
    const at = open?.find(({ name }) => (name ?? "") === (port.name ?? ""))?.port;
    if (at === undefined || addressType === "FQDN") return [];
    return (endpoints ?? []).map((endpoint) => ({ endpoint, port: at }));
  });
  const ready = known.filter(({ endpoint }) => endpoint.conditions?.ready ?? true);
  const chosen =
    ready.length > 0 ? ready : known.filter(({ endpoint }) => isTerminatingButServing(endpoint));
  const endpoints = chosen.flatMap(({ endpoint: { addresses }, port: at }) =>
    addresses.slice(0, 1).map((address) => socketEndpoint(address, at, tls)),
  );
  return { endpoints: withoutDuplicates(endpoints), isHttp2 };
}

export function socketEndpoint(address: string, port: number, tls?: EndpointTls): SocketEndpoint {
  const key = `${address} ${port}`;
  return tls ? { key: `${key} ${tls.serverName}`, address, port, tls } : { key, address, port };
}

function isTerminatingButServing({ conditions }: Endpoint): boolean {
  return conditions?.terminating === true && conditions.serving === true;
}

/** Removes duplicates. An endpoint may be in two slices while it moves between them. */
function withoutDuplicates(endpoints: readonly SocketEndpoint[]): readonly SocketEndpoint[] {
  const byKey = new Map(endpoints.map((one) => [one.key, one]));
  return [...byKey.values()];
}
