/**
 * Translates a rule into fronts. A front is one address and port of a service port, with its
 * entries in the table. Two services can claim the same front (the same external IP and port); only
 * one of them can have it.
 *
 * The name of a chain contains everything that the chain depends on. Fronts that need the same chain
 * therefore share it:
 *   tcp_pick_3, tcp_near_3      one of the 3 endpoints of the front's address
 *   tcp_port_pick_3, …          the same for a node port
 *   all_ports_pick_3            the same for the other ports of a cluster IP, which keep their number
 *   list_inner_<rule>           in place of these three, if the table has no maps of endpoints
 *   sticky_inner_<rule>         for session affinity: prefers the client's last endpoint
 *   inner-X, outer-X            masquerades before X
 *   own-X, local-X-Y            checks the source address before X or Y
 */
import { isLoopback } from "@sagong/api/meta";
import type { Endpoint, ServiceRule } from "../../service-rule.ts";
import {
  formatAddress,
  areLoopback,
  DIALECTS,
  type IpFamilySyntax,
  formatEndpoint,
  formatPort,
  formatProtocol,
} from "./dialect.ts";
import type { Chain } from "./script.ts";
import { endpointListChain, type Role, sessionAffinityChains } from "./rule-chains.ts";
import { NEAR_INDEX, type TableOptions } from "./table.ts";
import { widestRanges } from "./widest-ranges.ts";

/** Entries of one set or map: key → value. Sets have empty values. */
export type Elements = ReadonlyMap<string, string>;

export interface Frontend {
  /** Unique ID within the address family: the name of the map and the key in it. */
  readonly id: string;
  /** Entries by the name of the set or map. */
  readonly elements: ReadonlyMap<string, Elements>;
  /** Chains of the front. A chain comes after the chains to which it jumps. */
  readonly chains: readonly Chain[];
  /** Address pairs for connections from an endpoint to itself, which must be masqueraded. */
  readonly hairpins: readonly string[];
}

export interface FrontendOptions extends Pick<TableOptions, "listsEndpoints"> {
  /**
   * Address ranges of all pods. Connections to a cluster IP from other addresses are masqueraded.
   * Empty: unknown.
   */
  readonly clusterRanges: readonly string[];
  readonly masqueradeAll: boolean;
}

interface FrontendAddress extends Pick<TableOptions, "listsEndpoints"> {
  readonly dialect: IpFamilySyntax;
  readonly protocol: string;
  /** Address of the front. Undefined for a node port. */
  readonly address: string | undefined;
  readonly port: string;
}

export function frontendsOf(rule: ServiceRule, options: FrontendOptions): readonly Frontend[] {
  const { clusterIp, externalIps, loadBalancerIps, nodePort, port } = rule;
  const dialect = DIALECTS[rule.family];
  const protocol = formatProtocol(rule.protocol);
  const common = { dialect, protocol, listsEndpoints: options.listsEndpoints ?? false };
  const at = (address: string): FrontendAddress => ({
    ...common,
    address: formatAddress(address),
    port: formatPort(port),
  });
  const fronts = [createFrontend(rule, at(clusterIp), clusterIpRouting(rule, options))];
  if (rule.coversAllPorts) fronts.push(allPortsFrontend(rule, options));
  const routing = externalRouting(rule);
  // An address can be both a load balancer's address and an external IP.
  for (const address of new Set([...externalIps, ...loadBalancerIps])) {
    const isGuarded = rule.sourceRanges.length > 0 && loadBalancerIps.includes(address);
    fronts.push(createFrontend(rule, at(address), routing, isGuarded ? rule.sourceRanges : []));
  }
  if (nodePort !== undefined) {
    const port = formatPort(nodePort);
    fronts.push(createFrontend(rule, { ...common, address: undefined, port }, routing));
  }
  return fronts;
}

/** Describes how connections to a front are routed. */
interface Routing {
  readonly role: Role;
  readonly endpoints: readonly Endpoint[];
  /** Endpoints for connections that begin on this node. Default: the same as `endpoints`. */
  readonly near?: readonly Endpoint[];
  readonly first?: "masquerade" | "masquerade strangers" | "own only";
  readonly clusterRanges?: readonly string[];
}

function clusterIpRouting({ endpoints, family }: ServiceRule, options: FrontendOptions): Routing {
  const routing = { role: "inner", endpoints } as const;
  if (areLoopback(endpoints)) return routing;
  if (options.masqueradeAll) return { ...routing, first: "masquerade" };
  const clusterRanges = widestRanges(options.clusterRanges, family);
  if (clusterRanges.length === 0) return routing;
  return { ...routing, first: "masquerade strangers", clusterRanges };
}

function externalRouting({ external: { endpoints, near, keepsSource } }: ServiceRule): Routing {
  if (areLoopback(near)) return { role: "near", endpoints: near, first: "own only" };
  const routing = { role: "outer", endpoints } as const;
  return keepsSource ? { ...routing, near } : { ...routing, first: "masquerade" };
}

function createFrontend(
  rule: ServiceRule,
  at: FrontendAddress,
  routing: Routing,
  sourceRanges: readonly string[] = [],
): Frontend {
  const { address, protocol, port, dialect, listsEndpoints } = at;
  const isNodePort = address === undefined;
  const key = isNodePort ? `${protocol} . ${port}` : `${address} . ${protocol} . ${port}`;
  const elements = new Map<string, Elements>();
  const chains: Chain[] = [];
  const pick = (endpoints: readonly Endpoint[], role: Role): string | undefined => {
    if (endpoints.length === 0) return undefined;
    const isNear = role === "near" && routing.near !== undefined;
    if (rule.affinitySeconds !== undefined)
      chains.push(...sessionAffinityChains(rule, role, endpoints));
    else if (listsEndpoints) chains.push(endpointListChain(rule, role, endpoints));
    else chains.push(endpointSelectionChain(at, endpoints.length, isNear));
    return chains.at(-1)?.name;
  };
  const target = pick(routing.endpoints, routing.role);
  const near = routing.near && pick(routing.near, "near");
  const before = routing.near
    ? preferLocalChain(dialect, { target, near })
    : sourceCheckChain(dialect, routing, target);
  if (before) chains.push(before);
  const goto = before?.name ?? target;
  if (goto !== undefined) {
    elements.set(isNodePort ? "node_ports" : "services", new Map([[key, `goto ${goto}`]]));
  }
  if (rule.affinitySeconds === undefined && !listsEndpoints) {
    const own = new Map<string, string>();
    const place = isNodePort ? port : `${address} . ${port}`;
    for (const [i, one] of routing.endpoints.entries())
      own.set(`${place} . ${i}`, formatEndpoint(one));
    for (const [i, one] of (routing.near ?? []).entries()) {
      own.set(`${place} . ${NEAR_INDEX + i}`, formatEndpoint(one));
    }
    elements.set(endpointMapName(at), own);
  }
  if (routing.endpoints.length === 0) {
    const verdict = rule.hasEndpoints ? "drop" : "goto refuse";
    elements.set(isNodePort ? "refused_node_ports" : "refused", new Map([[key, verdict]]));
  }
  if (sourceRanges.length > 0) {
    elements.set("guarded", new Map([[key, ""]]));
    const ranges = widestRanges(sourceRanges, rule.family);
    const allowed = ranges.map((range) => [`${address} . ${port} . ${range}`, ""] as const);
    elements.set(`${protocol}_allowed`, new Map(allowed));
  }
  const id = `${isNodePort ? "node port" : "address"} ${key}`;
  return { id, elements, chains, hairpins: hairpinsOf(routing) };
}

/** The front for all ports of a cluster IP that have no front of their own. */
function allPortsFrontend(rule: ServiceRule, options: FrontendOptions): Frontend {
  const routing = clusterIpRouting(rule, options);
  const dialect = DIALECTS[rule.family];
  const { ip } = dialect;
  const address = formatAddress(rule.clusterIp);
  const id = `address ${address}`;
  const count = routing.endpoints.length;
  if (count === 0) {
    const refused = new Map([[address, rule.hasEndpoints ? "drop" : "goto refuse"]]);
    return { id, elements: new Map([["refused_all_ports", refused]]), chains: [], hairpins: [] };
  }
  const pick: Chain = options.listsEndpoints
    ? endpointListChain(rule, "all_ports", routing.endpoints)
    : {
        name: `all_ports_pick_${count}`,
        rules: [`dnat ${ip} to ${ip} daddr . numgen random mod ${count} map @all_ports_endpoints`],
        sets: [],
      };
  const before = sourceCheckChain(dialect, routing, pick.name);
  const endpoints = routing.endpoints.map(
    (one, i) => [`${address} . ${i}`, formatAddress(one.address)] as const,
  );
  const elements = new Map([["all_ports", new Map([[address, `goto ${(before ?? pick).name}`]])]]);
  if (!options.listsEndpoints) elements.set("all_ports_endpoints", new Map(endpoints));
  return { id, elements, chains: before ? [pick, before] : [pick], hairpins: hairpinsOf(routing) };
}

function endpointSelectionChain(at: FrontendAddress, count: number, isNear: boolean): Chain {
  const { protocol, address } = at;
  const { ip } = at.dialect;
  const name = `${address === undefined ? "port_" : ""}${isNear ? "near" : "pick"}_${count}`;
  const place = `${address === undefined ? "" : `${ip} daddr . `}${protocol} dport`;
  const index = `numgen random mod ${count}${isNear ? ` offset ${NEAR_INDEX}` : ""}`;
  const target = `${place} . ${index} map @${endpointMapName(at)}`;
  return {
    name: `${protocol}_${name}`,
    rules: [`meta l4proto ${protocol} dnat ${ip} to ${target}`],
    sets: [],
  };
}

function endpointMapName({ protocol, address }: FrontendAddress): string {
  return `${protocol}_${address === undefined ? "port_endpoints" : "endpoints"}`;
}

/**
 * Chain for services that prefer local endpoints. If this node has none, the map `refused` decides
 * whether connections from outside are rejected or dropped.
 */
function preferLocalChain(
  { ip }: IpFamilySyntax,
  { target, near }: { readonly target: string | undefined; readonly near: string | undefined },
): Chain | undefined {
  if (near === undefined) return undefined; // The cluster has no endpoint.
  return {
    name: `local-${target ?? "none"}-${near}`,
    sets: [],
    rules: [
      // The destination may be an address of this machine. The source address then equals the
      // destination and must be masqueraded.
      `fib saddr type local jump mark_masquerade`,
      `fib saddr type local goto ${near}`,
      `${ip} saddr @pods goto ${near}`,
      ...(target === undefined ? [] : [`goto ${target}`]),
    ],
  };
}

function sourceCheckChain(
  { ip }: IpFamilySyntax,
  { first, clusterRanges = [] }: Routing,
  target: string | undefined,
): Chain | undefined {
  if (first === undefined || target === undefined) return undefined;
  const go = `goto ${target}`;
  switch (first) {
    case "own only":
      return { name: `own-${target}`, rules: [`fib saddr type local ${go}`], sets: [] };
    case "masquerade strangers": {
      const ranges = clusterRanges.join(", ");
      const strangers = `${ip} saddr != { ${ranges} } jump mark_masquerade`;
      return { name: `inner-${target}`, rules: [strangers, go], sets: [] };
    }
    case "masquerade":
      return { name: `outer-${target}`, rules: ["jump mark_masquerade", go], sets: [] };
  }
}

/**
 * Endpoints that connect to themselves through their service. Without masquerading, the response
 * would bypass the proxy. Endpoints on other nodes are included, because one proxy serves all nodes
 * of a machine. Connections of pods on other machines never pass here.
 */
function hairpinsOf({ endpoints, near = [] }: Routing): readonly string[] {
  const addresses = new Set([...endpoints, ...near].map(({ address }) => address));
  return [...addresses]
    .filter((address) => !isLoopback(address))
    .map((address) => `${formatAddress(address)} . ${address}`);
}
