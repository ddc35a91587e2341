/**
 * Selects the endpoints for connections that begin on this node or arrive at it, by the service's
 * `internalTrafficPolicy`, `externalTrafficPolicy` and the topology hints. Pure.
 */
import { isExternallyReachable, type ServiceSpec } from "@sagong/api/kinds";
import type { Endpoint, ServiceRule } from "../service-rule.ts";
import type { EndpointCandidate } from "./candidate.ts";

/** The location of this machine. One machine may run several nodes. */
export interface NodeTopology {
  readonly nodes: readonly string[];
  /** Zones of the nodes. */
  readonly zones: readonly string[];
}

/** With the policy `Local`, connections only go to endpoints on this node. */
export function endpointsByPolicy(
  spec: ServiceSpec,
  all: readonly EndpointCandidate[],
  place: NodeTopology,
): Pick<ServiceRule, "endpoints" | "external" | "hasEndpoints"> {
  const anywhere = clusterEndpoints(all, place);
  const here = localEndpoints(all);
  const keepsSource = isExternallyReachable(spec) && spec.externalTrafficPolicy === "Local";
  return {
    endpoints: spec.internalTrafficPolicy === "Local" ? here : anywhere,
    external: { endpoints: keepsSource ? here : anywhere, near: anywhere, keepsSource },
    hasEndpoints: anywhere.length > 0,
  };
}

/**
 * Returns the ready endpoints that are intended for this location. If no endpoint in the cluster is
 * ready, returns terminating endpoints that still serve.
 */
function clusterEndpoints(
  all: readonly EndpointCandidate[],
  place: NodeTopology,
): readonly Endpoint[] {
  const ready = all.filter(({ isReady }) => isReady);
  return toEndpoints(
    ready.length > 0 ? applyTopologyHints(ready, place) : all.filter((one) => one.isServingLast),
  );
}

/**
 * The ready endpoints on this node, or else its terminating ones that still serve. Ignores topology
 * hints.
 */
function localEndpoints(all: readonly EndpointCandidate[]): readonly Endpoint[] {
  const local = all.filter(({ isLocal }) => isLocal);
  const ready = local.filter(({ isReady }) => isReady);
  return toEndpoints(ready.length > 0 ? ready : local.filter((one) => one.isServingLast));
}

/**
 * Applies topology hints. Hints count only if every ready endpoint has a hint and at least one
 * endpoint is intended for this location. An endpoint without a hint means that the hints are being
 * updated (KEP-2433, KEP-3015).
 */
function applyTopologyHints(
  ready: readonly EndpointCandidate[],
  { nodes, zones }: NodeTopology,
): readonly EndpointCandidate[] {
  if (ready.every(({ forNodes }) => forNodes.length > 0)) {
    const here = ready.filter(({ forNodes }) => forNodes.some((node) => nodes.includes(node)));
    if (here.length > 0) return here;
  }
  if (ready.every(({ forZones }) => forZones.length > 0)) {
    const here = ready.filter(({ forZones }) => forZones.some((zone) => zones.includes(zone)));
    if (here.length > 0) return here;
  }
  return ready;
}

function toEndpoints(chosen: readonly EndpointCandidate[]): readonly Endpoint[] {
  return chosen.map(({ address, port, isLocal }) => ({ address, port, isLocal }));
}
