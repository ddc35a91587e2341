/**
 * Address ranges of a local cluster.
 *
 * `pods`: pods have networks of their own. Pods and services have private addresses, as in any
 * cluster. The second octet depends on the port offset.
 *
 * `host`: pods use this machine's network. All addresses are loopback addresses from the first
 * node's 127.X.0.0/16, so that several clusters on one machine never collide:
 *
 *   127.X.0.0/18     pods
 *   127.X.64.0/18    load balancers
 *   127.X.128.0/17   services
 *
 * Services keep their addresses for life. Therefore the ranges are stored in the folder's record and
 * never change.
 */
import { DEFAULT_SERVICE_IPS, parseServiceIps, serviceIpAt, ServiceRangeError } from "@sagong/api";
import { isRecord } from "@sagong/base";

export const NETWORK_KINDS = ["host", "pods"] as const;
export type NetworkKind = (typeof NETWORK_KINDS)[number];

export interface NetworkRecord {
  /** `host`: pods are processes on this machine's network; `pods`: each pod has its own network. */
  readonly kind: NetworkKind;
  /** Only for `pods`: the range from which nodes get their pod ranges, in the format of --cluster-cidr. */
  readonly podIps?: string;
  /** The API server's --service-cluster-ip-range. */
  readonly serviceIps: string;
  readonly loadBalancerIps: string;
  /**
   * Whether ports and addresses are spread out, so that clusters never collide if their port
   * offsets differ by whole thousands. False for version 0.1.0 folders, which keep their ports
   * because existing kubeconfig files contain them.
   */
  readonly isSpread?: boolean;
}

/** Returns the network for a folder whose record does not specify a network. */
export function legacyNetwork(portOffset: number): NetworkRecord {
  const range = `127.${loopbackOctet(portOffset, false)}`;
  return { kind: "host", serviceIps: DEFAULT_SERVICE_IPS, loadBalancerIps: `${range}.64.0/18` };
}

const FIRST_OCTET = 64;
/**
 * Number of distinct values for the second octet. With 100 nodes, the last node gets
 * 127.255.0.0/16.
 */
export const OCTETS = 92;

/**
 * Shares no factor with `OCTETS`, so that 92 consecutive offsets (0, 1000, 2000 …) get different
 * octets.
 */
const THOUSAND_STEP = 5;

/** The second octet of the first node's addresses, which depends on the port offset. */
export function loopbackOctet(portOffset: number, isSpread: boolean): number {
  const thousands = Math.floor(portOffset / 1_000);
  const step = isSpread ? (portOffset % 1_000) + thousands * THOUSAND_STEP : portOffset;
  return FIRST_OCTET + (step % OCTETS);
}

export function hostNetwork(portOffset: number): NetworkRecord {
  const range = `127.${loopbackOctet(portOffset, true)}`;
  const [serviceIps, loadBalancerIps] = [`${range}.128.0/17`, `${range}.64.0/18`];
  return { kind: "host", serviceIps, loadBalancerIps, isSpread: true };
}

/** Ranges for the kind `pods`. Without a port offset these are the well-known 10.244.0.0/16 and 10.96.0.0/16. */
export function podNetwork(portOffset: number): NetworkRecord {
  const step = loopbackOctet(portOffset, true) - FIRST_OCTET;
  const [pods, services] = [244 - step, 96 - step];
  return {
    kind: "pods",
    podIps: `10.${pods}.0.0/16,fd00:${pods}::/48`,
    serviceIps: `10.${services}.0.0/16,fd00:${services}::/112`,
    // Reserved for network tests (RFC 2544), so no other host uses it.
    loadBalancerIps: `198.18.${step}.0/24,fd00:198:${step}::/112`,
    isSpread: true,
  };
}

/**
 * The address of a cluster that no other machine joins.
 * It is reserved for network tests (RFC 2544), so no other host uses it. Several interfaces may have it.
 * The ranges for documentation would not do: some virtual machines have their router there.
 */
export const OWN_ADDRESS = "198.19.254.1";

const DNS_HOST = 10;

/** Address of the `kube-dns` service. By convention, this is the tenth address in the range. */
export function dnsServiceIp(serviceIps: string): string | undefined {
  const [own] = parseServiceIps(serviceIps);
  return own && serviceIpAt(own, DNS_HOST);
}

/**
 * Whether pods can reach service addresses without a route on this machine. Version 0.1.0 folders
 * have private service addresses, which do need a route.
 */
export function podsReachServices({ kind, serviceIps }: NetworkRecord): boolean {
  return kind === "pods" || serviceIps.startsWith("127.");
}

/** Parses a network record. Returns undefined if the value does not have this version's format. */
export function readNetwork(value: unknown): NetworkRecord | undefined {
  if (!isRecord(value)) return undefined;
  const { kind, podIps, serviceIps, loadBalancerIps } = value;
  if (!isRange(serviceIps) || !isRange(loadBalancerIps)) return undefined;
  const isSpread = value["isSpread"] === true;
  if (kind === "host") return { kind, serviceIps, loadBalancerIps, isSpread };
  if (kind !== "pods" || typeof podIps !== "string") return undefined;
  return { kind, podIps, serviceIps, loadBalancerIps, isSpread };
}

function isRange(value: unknown): value is string {
  if (typeof value !== "string") return false;
  try {
    return parseServiceIps(value).length > 0;
  } catch (error) {
    if (error instanceof ServiceRangeError) return false;
    throw error;
  }
}
