/**
 * Rule for one port of a service in one address family. This is the interface between the plan,
 * which reads services and EndpointSlices, and the proxies. A rule says what must happen to a
 * connection, but not how.
 */
import type { IpFamily } from "@sagong/api/meta";

export type Protocol = "TCP" | "UDP" | "SCTP";

export interface ServiceRule {
  readonly service: { readonly namespace: string; readonly name: string };
  /** Name of the port. Undefined if the service has only one port without a name. */
  readonly portName: string | undefined;
  readonly protocol: Protocol;
  readonly family: IpFamily;
  /**
   * Whether the service has only this address family. Its node ports then listen on localhost in
   * both families, because programs may use either loopback address.
   */
  readonly isOnlyFamily: boolean;
  /** Port number for all addresses below. Node ports have their own number. */
  readonly port: number;
  readonly clusterIp: string;
  readonly externalIps: readonly string[];
  /** Addresses of load balancers that do not modify packets (`ipMode: VIP`). */
  readonly loadBalancerIps: readonly string[];
  /** Source ranges that may use the load balancer's addresses. Empty: all sources. */
  readonly sourceRanges: readonly string[];
  /** Port number at the node's own addresses. */
  readonly nodePort: number | undefined;
  /**
   * Session affinity timeout: how long a client keeps its endpoint after its last new connection.
   * Undefined disables affinity.
   */
  readonly affinitySeconds: number | undefined;
  /** Endpoints for connections to the cluster IP. */
  readonly endpoints: readonly Endpoint[];
  /** Endpoints for connections to all other addresses. */
  readonly external: {
    /** Endpoints for connections from other machines. */
    readonly endpoints: readonly Endpoint[];
    /**
     * Endpoints for connections from this node and its pods. The traffic policy does not restrict
     * them.
     */
    readonly near: readonly Endpoint[];
    /** Whether endpoints must see the client's own address (`externalTrafficPolicy: Local`). */
    readonly keepsSource: boolean;
  };
  /**
   * Whether the service has any endpoint in the cluster. If false, connections are rejected. If
   * true and an endpoint list above is empty, packets are dropped so that the load balancer tries
   * another node.
   */
  readonly hasEndpoints: boolean;
  /**
   * Whether the service scales to zero pods while idle. Connections then wait for the first
   * endpoint, and the proxy reports the service's use.
   */
  readonly isOnDemand: boolean;
  /**
   * Set on one rule of a service and family, if the ports of the cluster IP that have no rule lead
   * to the same port of this rule's endpoints.
   */
  readonly coversAllPorts?: true;
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
  /** Whether the endpoint is on this node. */
  readonly isLocal: boolean;
}

export function endpointKey({ address, port }: Endpoint): string {
  return `${address} ${port}`;
}

/** Unique key of a rule. Does not change while the service port exists. */
export function ruleKey({ service, portName = "", protocol, family }: ServiceRule): string {
  return `${service.namespace}/${service.name}:${portName}/${protocol}/${family}`;
}
