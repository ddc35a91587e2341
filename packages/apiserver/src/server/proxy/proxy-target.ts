/**
 * Finds the target of a proxied request: a pod's port or a node's agent. Uses the same objects and
 * rules as Kubernetes (ResourceLocation of pods, services and nodes). Unlike in Kubernetes, the API
 * server never connects to the pod's address. It connects through the node's agent, which gives
 * access to that pod only.
 */
import { ApiError, badRequest, ifFound } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { ENDPOINT_SLICE, POD, SERVICE, SERVICE_LABEL } from "@sagong/api/kinds";
import type { Random } from "@sagong/base";
import type { AgentAddress } from "@sagong/client/agent";
import type { Registry } from "../../registry/registry.ts";
import { findAgentAddress } from "../pod-agent.ts";

export type ProxyTarget = PodTarget | NodeTarget;

export interface PodTarget {
  readonly kind: "pod";
  readonly pod: Pod;
  readonly port: number;
  readonly isSecure: boolean;
}

export interface NodeTarget {
  readonly kind: "node";
  readonly agent: AgentAddress;
}

export interface ProxySubject {
  /** `pods`, `services` or `nodes`. */
  readonly resource: string;
  readonly namespace: string;
  /** `name`, `name:port` or `scheme:name:port`. */
  readonly id: string;
}

export interface ProxyTargetDependencies {
  readonly registry: Registry;
  readonly random: Random;
}

/** Throws `ApiError`. */
export async function proxyTarget(
  subject: ProxySubject,
  { registry, random }: ProxyTargetDependencies,
): Promise<ProxyTarget> {
  const { resource, namespace, id } = subject;
  const parts = splitId(id);
  if (!parts) throw badRequest(`invalid ${resource.slice(0, -1)} request ${JSON.stringify(id)}`);
  const { name, port, isSecure } = parts;
  if (resource === "nodes")
    return { kind: "node", agent: await requireAgentPort(registry, name, port) };
  if (resource === "services") {
    const service = await registry.get(SERVICE, { namespace, name });
    const found = await endpointOf(service, { ...subject, port }, { registry, random });
    return { kind: "pod", ...found, isSecure };
  }
  const pod = await registry.get(POD, { namespace, name });
  return { kind: "pod", pod, port: podPort(pod, { port, isSecure }), isSecure };
}

interface IdParts {
  readonly name: string;
  /** Empty if the request names no port. */
  readonly port: string;
  readonly isSecure: boolean;
}

/** Parses the id like SplitSchemeNamePort of apimachinery. */
function splitId(id: string): IdParts | undefined {
  const parts = id.split(":");
  if (parts.length > 3) return undefined;
  const [scheme = "", name = "", port = ""] = parts.length === 3 ? parts : ["", ...parts];
  if (name === "" || !["", "http", "https"].includes(scheme)) return undefined;
  return { name, port, isSecure: scheme === "https" };
}

/** Finds the address of the node's agent. Refuses any other port on the node. */
async function requireAgentPort(
  registry: Registry,
  name: string,
  port: string,
): Promise<AgentAddress> {
  const agent = await findAgentAddress(registry, name);
  if (port === "" || port === String(agent.port)) return agent;
  throw badRequest("address not allowed");
}

function podPort(
  { spec, status }: Pod,
  { port, isSecure }: { readonly port: string; readonly isSecure: boolean },
): number {
  if (!status?.podIP) throw badRequest("address not allowed"); // The pod is not running yet.
  if (port === "") {
    const declared = spec?.containers.find(({ ports = [] }) => ports.length > 0)?.ports?.[0];
    return declared?.containerPort ?? (isSecure ? 443 : 80);
  }
  const number = /^\d{1,5}$/.test(port) ? Number(port) : 0;
  if (number >= 1 && number <= 65_535) return number;
  throw unreachableServiceError(`dial tcp: address ${port}: invalid port`);
}

export function unreachableServiceError(why: string): ApiError {
  return new ApiError("ServiceUnavailable", `error trying to reach service: ${why}`);
}

interface Endpoint {
  readonly pod: Pod;
  readonly port: number;
}

/**
 * Finds an endpoint of the service. A port number selects the service port with that number; any
 * other text is the port's name.
 */
async function endpointOf(
  { metadata, spec }: Service,
  { namespace, id, port }: ProxySubject & { readonly port: string },
  { registry, random }: ProxyTargetDependencies,
): Promise<Endpoint> {
  const { name = "" } = metadata;
  let portName = port;
  if (/^\d+$/.test(port)) {
    const found = spec?.ports?.find((one) => one.port === Number(port));
    if (!found) {
      const why = `no service port ${Number(port)} found for service ${JSON.stringify(name)}`;
      throw new ApiError("ServiceUnavailable", why);
    }
    portName = found.name ?? "";
  }
  const labelSelector = `${SERVICE_LABEL}=${name}`;
  const { items } = await registry.list(ENDPOINT_SLICE, { namespace, labelSelector });
  const ready = (items as readonly EndpointSlice[]).flatMap((slice) =>
    readyEndpointsOf(slice, portName),
  );
  const start = ready.length === 0 ? 0 : random.nextUint32() % ready.length;
  for (const one of [...ready.slice(start), ...ready.slice(0, start)]) {
    const pod = await findEndpointPod(one, namespace, registry);
    if (pod) return { pod, port: one.port };
  }
  const why = `no endpoints available for service ${JSON.stringify(id)}`;
  throw new ApiError("ServiceUnavailable", why);
}

interface ReadyEndpoint {
  readonly target: NonNullable<EndpointSlice["endpoints"][number]["targetRef"]>;
  readonly addresses: readonly string[];
  readonly port: number;
}

function readyEndpointsOf(
  { endpoints, ports = [] }: EndpointSlice,
  portName: string,
): ReadyEndpoint[] {
  const port = ports.find(({ name = "" }) => name === portName)?.port;
  if (port === undefined) return [];
  return endpoints.flatMap(({ addresses, conditions, targetRef: target }) =>
    target && conditions?.ready !== false ? [{ target, addresses, port }] : [],
  );
}

/**
 * The pod of an endpoint. Endpoints can be written by users, so the pod must really have this
 * address and be in the service's namespace.
 */
async function findEndpointPod(
  { target, addresses }: ReadyEndpoint,
  namespace: string,
  registry: Registry,
): Promise<Pod | undefined> {
  const { kind, name = "" } = target;
  if (kind !== "Pod" || target.namespace !== namespace) return undefined;
  const pod: Pod | undefined = await ifFound(registry.get(POD, { namespace, name }));
  return pod && addresses.includes(pod.status?.podIP ?? "") ? pod : undefined;
}
