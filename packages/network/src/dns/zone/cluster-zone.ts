/**
 * DNS names of a cluster, according to Kubernetes' DNS-based service discovery, version 1.1.0. A
 * pure function of services, endpoints and pods.
 *
 *   SERVICE.NAMESPACE.svc.ZONE                  A, AAAA of the service, or of its endpoints (headless); CNAME
 *                                               SRV for all its ports
 *   ENDPOINT.SERVICE.NAMESPACE.svc.ZONE         A, AAAA of one endpoint
 *   _PORT._PROTOCOL.SERVICE.NAMESPACE.svc.ZONE  SRV
 *   1-2-3-4.NAMESPACE.pod.ZONE                  A, AAAA of an existing pod
 *   4.3.2.1.in-addr.arpa                        PTR
 *
 * The following names are not in the specification, but CoreDNS has them, too: endpoints without a host
 * name, pods, endpoints of services with a cluster IP, and SRV records without port and protocol.
 */
import type { Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointPort, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { ipFamilyOf } from "@sagong/api/meta";
import type { Directory } from "./directory.ts";
import type { RecordData, ZoneRecord } from "./record.ts";
import { reverseName } from "./reverse-name.ts";

const SCHEMA_VERSION = "1.1.0";
/** Lifetime of the records: the same as in CoreDNS. It is short, because pods move. */
const TTL_SECONDS = 5;
/**
 * Zone for the loopback addresses of pods on one machine. On every other machine these addresses
 * have a different meaning (RFC 6303 §4.2).
 */
const LOOPBACK_ZONE = "127.in-addr.arpa";
/** Maximum length of a label (RFC 1035 §2.3.4). The encoding cannot store a greater length. */
const LABEL_MAX = 63;

export class ClusterZone {
  /** Name of the zone, for example `cluster.local`. */
  readonly name: string;
  readonly #directory: Directory;

  constructor(name: string, directory: Directory) {
    this.name = name;
    this.#directory = directory;
  }

  /**
   * All records of a name, which must be in lower case. Empty if the name only has subdomains, and
   * undefined if it does not exist.
   */
  recordsOf(name: string): readonly ZoneRecord[] | undefined {
    const data =
      this.zoneOf(name) === this.name ? this.#forwardRecords(name) : this.#reverseRecords(name);
    return data?.map((record) => ({ ...record, name, ttl: TTL_SECONDS }));
  }

  /**
   * Returns the zone served here that contains the name. Only this server can answer queries in
   * such a zone. Reverse names of non-loopback addresses belong to none of these zones, because
   * other servers may know them.
   */
  zoneOf(name: string): string | undefined {
    return [this.name, LOOPBACK_ZONE].find((zone) => name === zone || name.endsWith(`.${zone}`));
  }

  /** The record for negative responses (RFC 2308). */
  authorityRecord(zone: string): ZoneRecord {
    return { ...this.#startOfAuthority(), name: zone, ttl: TTL_SECONDS };
  }

  #startOfAuthority(): RecordData {
    return {
      type: "SOA",
      data: {
        mname: `ns.dns.${this.name}`,
        rname: `hostmaster.${this.name}`,
        serial: 1, // There are no secondary servers that would compare it.
        refresh: 7200,
        retry: 1800,
        expire: 86_400,
        minimum: TTL_SECONDS,
      },
    };
  }

  #forwardRecords(name: string): readonly RecordData[] | undefined {
    const labels = name.slice(0, -this.name.length - 1).split(".");
    if (name === this.name) return [this.#startOfAuthority()];
    const [kind, namespace, ...rest] = labels.toReversed();
    if (kind === "dns-version" && namespace === undefined) {
      return [{ type: "TXT", data: [SCHEMA_VERSION] }];
    }
    if (kind === "svc") return this.#recordsInNamespace(namespace, rest);
    if (kind === "pod") return this.#podRecords(namespace, rest);
    return undefined;
  }

  #podRecords(
    namespace: string | undefined,
    [dashed, ...more]: readonly string[],
  ): readonly RecordData[] | undefined {
    if (namespace === undefined) return [];
    if (dashed === undefined) return this.#directory.hasPod(namespace) ? [] : undefined;
    const address = [".", ":"].map((mark) => dashed.replaceAll("-", mark)).find(ipFamilyOf);
    if (more.length > 0 || address === undefined) return undefined;
    return this.#directory.hasPod(namespace, address) ? [addressRecord(address)] : undefined;
  }

  /**
   * Finds the records of a name below a namespace. `rest` holds the labels before the namespace, in
   * reverse order.
   */
  #recordsInNamespace(
    namespace: string | undefined,
    rest: readonly string[],
  ): readonly RecordData[] | undefined {
    if (namespace === undefined) return [];
    const [name, second, third, ...more] = rest;
    if (name === undefined) return this.#directory.hasService(namespace) ? [] : undefined;
    const service = this.#directory.service(namespace, name);
    if (service === undefined || more.length > 0) return undefined;
    const ports = this.#ports(service);
    if (second === undefined) {
      const own = this.#serviceRecords(service);
      return own && [...own, ...portRecords(ports)];
    }
    if (!second.startsWith("_")) {
      if (third !== undefined) return undefined;
      const named = this.#readyEndpoints(service).filter(
        (endpoint) => endpointName(endpoint) === second,
      );
      const target = `${second}.${this.#hostOf(service)}`;
      const own = ports.filter((port) => port.target === target);
      return undefinedIfEmpty([...addressRecords(named), ...portRecords(own)]);
    }
    const named = ports.filter((port) => port.protocol === second && port.name !== "");
    if (third === undefined) return named.length > 0 ? [] : undefined;
    return undefinedIfEmpty(portRecords(named.filter((port) => port.name === third)));
  }

  #serviceRecords(service: Service): readonly RecordData[] | undefined {
    const { type, externalName = "" } = service.spec ?? {};
    if (type === "ExternalName") {
      const target = externalName.replace(/\.$/, "").toLowerCase();
      const isName = target.split(".").every(({ length }) => length > 0 && length <= LABEL_MAX);
      return isName ? [{ type: "CNAME", data: target }] : undefined;
    }
    if (!isHeadless(service)) return addressesOf(service).map(addressRecord);
    return undefinedIfEmpty(addressRecords(this.#readyEndpoints(service)));
  }

  /**
   * Endpoints that accept requests. If the service publishes all addresses, the endpoint slices mark every
   * endpoint as ready.
   */
  #readyEndpoints({ metadata }: Service): readonly Endpoint[] {
    const { namespace = "", name = "" } = metadata;
    return this.#directory.slicesOf(namespace, name).flatMap(readyEndpointsOf);
  }

  /** All ports, each with the DNS name of the service or endpoint that listens there. */
  #ports(service: Service): readonly ListeningPort[] {
    const { namespace = "", name = "" } = service.metadata;
    const host = this.#hostOf(service);
    if (service.spec?.type === "ExternalName") return [];
    if (!isHeadless(service)) return (service.spec?.ports ?? []).flatMap(toListeningPorts(host));
    return this.#directory
      .slicesOf(namespace, name)
      .flatMap((slice) =>
        readyEndpointsOf(slice).flatMap((endpoint) =>
          (slice.ports ?? []).flatMap(toListeningPorts(`${endpointName(endpoint)}.${host}`)),
        ),
      );
  }

  #hostOf({ metadata }: Service): string {
    return `${metadata.name}.${metadata.namespace}.svc.${this.name}`;
  }

  #reverseRecords(name: string): readonly RecordData[] | undefined {
    const services = this.#directory.servicesAt(name).map((service) => this.#hostOf(service));
    const endpoints = this.#directory.slicesAt(name).flatMap((slice) => {
      const { namespace = "", labels } = slice.metadata;
      const service = this.#directory.service(namespace, labels?.[SERVICE_LABEL] ?? "");
      if (service === undefined || !isHeadless(service)) return [];
      return readyEndpointsOf(slice)
        .filter(({ addresses }) => addresses.some((address) => reverseName(address) === name))
        .map((endpoint) => `${endpointName(endpoint)}.${this.#hostOf(service)}`);
    });
    const names = new Set(services.length > 0 ? services : endpoints);
    return undefinedIfEmpty([...names].map((data) => ({ type: "PTR", data })));
  }
}

interface ListeningPort {
  /** Name of the port, for example `_http`. Empty for a port without a name. */
  readonly name: string;
  /** Protocol of the port, for example `_tcp`. */
  readonly protocol: string;
  readonly port: number;
  readonly target: string;
}

function toListeningPorts(target: string): (port: EndpointPort) => readonly ListeningPort[] {
  return ({ name, protocol = "TCP", port }) =>
    port === undefined
      ? []
      : [{ name: name ? `_${name}` : "", protocol: `_${protocol.toLowerCase()}`, port, target }];
}

function portRecords(ports: readonly ListeningPort[]): readonly RecordData[] {
  // Removes duplicates. An endpoint with addresses of both families is in two slices, and TCP and
  // UDP ports can have the same number.
  const places = new Map(ports.map(({ port, target }) => [`${port} ${target}`, { port, target }]));
  const weight = Math.max(1, Math.floor(100 / places.size));
  return [...places.values()].map((place) => ({
    type: "SRV",
    data: { priority: 0, weight, ...place },
  }));
}

/** Replaces an empty list by undefined, because a name without records does not exist. */
function undefinedIfEmpty(records: readonly RecordData[]): readonly RecordData[] | undefined {
  return records.length > 0 ? records : undefined;
}

function isHeadless({ spec }: Service): boolean {
  return spec?.clusterIP === "None";
}

/** The service's own addresses. Empty for a headless service. */
export function addressesOf({ spec }: Service): readonly string[] {
  const { clusterIP, clusterIPs = [clusterIP ?? ""] } = spec ?? {};
  return clusterIPs.filter((address) => ipFamilyOf(address) !== undefined);
}

/** The ready endpoints. A missing condition means ready (discovery/v1, EndpointConditions). */
function readyEndpointsOf({ endpoints }: EndpointSlice): readonly Endpoint[] {
  return (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
}

function endpointName({ hostname, addresses }: Endpoint): string {
  return hostname ?? (addresses[0] ?? "").replaceAll(/[.:]/g, "-").toLowerCase();
}

function addressRecords(endpoints: readonly Endpoint[]): readonly RecordData[] {
  // Removes duplicates. Pods with different named ports are in separate slices and may have the
  // same address.
  const addresses = new Set(endpoints.flatMap((endpoint) => endpoint.addresses));
  return [...addresses].filter(ipFamilyOf).map(addressRecord);
}

export function addressRecord(address: string): RecordData {
  return { type: ipFamilyOf(address) === "IPv6" ? "AAAA" : "A", data: address };
}
