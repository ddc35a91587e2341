/** Collects all endpoints of a service port from its EndpointSlices, before any are selected. */
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { type IpFamily, ipFamilyOf, ipText, parseIp } from "@sagong/api/meta";
import type { Endpoint, Protocol } from "../service-rule.ts";

export interface EndpointCandidate extends Endpoint {
  readonly isReady: boolean;
  /** Whether the endpoint is terminating, but still serving. */
  readonly isServingLast: boolean;
  readonly forNodes: readonly string[];
  readonly forZones: readonly string[];
}

export interface PortIdentity {
  /** Name of the port. Empty if the service has only one port without a name. */
  readonly name: string;
  readonly protocol: Protocol;
  readonly family: IpFamily;
}

/**
 * The endpoints sorted by address, without duplicates. An endpoint may be in two slices while it
 * moves between them.
 */
export function candidatesOf(
  { name, protocol, family }: PortIdentity,
  {
    slices,
    nodes,
  }: { readonly slices: readonly EndpointSlice[]; readonly nodes: readonly string[] },
): readonly EndpointCandidate[] {
  const found = new Map<string, EndpointCandidate>();
  for (const { ports, endpoints } of slices) {
    for (const own of ports ?? []) {
      if ((own.name ?? "") !== name || (own.protocol ?? "TCP") !== protocol) continue;
      const { port } = own;
      if (port === undefined || port === 0) continue; // Without a port number there is nothing to connect to.
      for (const { addresses, conditions, hints, nodeName } of endpoints ?? []) {
        // All addresses of an endpoint are equivalent, and the first one is used (KEP-752).
        const address = canonicalIp(addresses[0], family);
        if (address === undefined) continue;
        const isLocal = nodeName !== undefined && nodes.includes(nodeName);
        const key = `${address} ${port}`;
        if (found.has(key) && !isLocal) continue;
        found.set(key, {
          address,
          port,
          isLocal,
          isReady: conditions?.ready !== false,
          isServingLast: conditions?.serving !== false && conditions?.terminating === true,
          forNodes: (hints?.forNodes ?? []).map((node) => node.name),
          forZones: (hints?.forZones ?? []).map((zone) => zone.name),
        });
      }
    }
  }
  return [...found.keys()].toSorted().flatMap((key) => found.get(key) ?? []);
}

/** The canonical text of an address, so that comparisons and rules always use the same form. */
export function canonicalIp(text: string | undefined, family: IpFamily): string | undefined {
  if (text === undefined || ipFamilyOf(text) !== family) return undefined;
  if (family === "IPv4") return text; // IPv4 addresses have only one form.
  const address = parseIp(text);
  return address && ipText(address);
}
