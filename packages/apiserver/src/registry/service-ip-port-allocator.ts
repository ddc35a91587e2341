/**
 * Allocates service addresses and node ports. Each allocated value has its own key in the store.
 * Creating the key reserves the value, so two services never get the same value.
 * `repair-service-ranges.ts` cleans up after a server that crashed between writing the key and the
 * service.
 */
import {
  ApiError,
  invalid,
  isServiceIp,
  type KubeObject,
  nodePortsText,
  rangeFor,
  type ServiceRanges,
} from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import type { ServiceCIDR } from "@sagong/api/gen/networking-v1";
import {
  DEFAULT_SERVICE_CIDR,
  rangesOfServiceCidr,
  SERVICE_CIDR,
  hasClusterIp,
  hasHealthCheck,
  hasNodePorts,
  type ServiceSpec,
  allocatesNodePorts,
} from "@sagong/api/kinds";
import { type IpRange, ipText, parseIp, rangeText } from "@sagong/api/meta";
import { FieldErrors } from "@sagong/api/validation";
import { resourcePrefix } from "../storage/key-path.ts";
import type { AllocationContext } from "./allocators.ts";
import { findFreeNumber, ipNumbers, portNumbers, type NumberRange } from "./find-free-number.ts";

export const IP_RANGE = "/ranges/serviceips/";
export const PORT_RANGE = "/ranges/servicenodeports/";

interface ServiceContext extends AllocationContext {
  readonly ranges: ServiceRanges;
}

/**
 * Returns the service with all addresses and ports that it needs. Values that `before` already has
 * are kept.
 */
export async function allocateService(
  service: Service,
  context: ServiceContext,
  before?: Service,
): Promise<Service> {
  const take = new ServiceAllocation(service, context, before);
  try {
    const spec = await take.allocateHealthCheckPort(
      await take.allocateNodePorts(await take.allocateIps(service.spec ?? {})),
    );
    return { ...service, spec };
  } catch (error) {
    await take.rollBack();
    throw error;
  }
}

export async function releaseService(
  service: Service,
  { storage }: AllocationContext,
  kept?: Service,
): Promise<void> {
  const held = new Set(kept ? keysOf(kept) : []);
  for (const key of keysOf(service)) {
    if (held.has(key)) continue;
    const stored = await storage.get(key);
    if (stored) await storage.delete(key, stored.version);
  }
}

/** Keys of all addresses and ports of the service. */
export function keysOf({ spec }: Service): string[] {
  const { clusterIP = "", clusterIPs = [clusterIP], ports = [], healthCheckNodePort } = spec ?? {};
  const numbers = [...ports.map(({ nodePort }) => nodePort), healthCheckNodePort];
  return [
    ...clusterIPs.flatMap(ipKeys),
    ...new Set(numbers.flatMap((port) => (port ? `${PORT_RANGE}${port}` : []))),
  ];
}

/** The key of an address, independent of its notation. `None` has no key. */
function ipKeys(ip: string): string[] {
  const address = parseIp(ip);
  return address ? [`${IP_RANGE}${ipText(address)}`] : [];
}

/**
 * Returns the text to store under a key. The text names the service, for people who inspect the
 * store.
 */
export function holderRecordOf({ metadata }: KubeObject): KubeObject {
  return { metadata: { name: `${metadata.namespace}/${metadata.name}` } };
}

class ServiceAllocation {
  readonly #service: Service;
  readonly #context: ServiceContext;
  readonly #isNew: boolean;
  readonly #held: ReadonlySet<string>;
  readonly #taken = new Set<string>();

  constructor(service: Service, context: ServiceContext, before: Service | undefined) {
    this.#service = service;
    this.#context = context;
    this.#isNew = before === undefined;
    this.#held = new Set(before ? keysOf(before) : []);
  }

  async allocateIps(spec: ServiceSpec): Promise<ServiceSpec> {
    const { clusterIP = "", clusterIPs = clusterIP ? [clusterIP] : [], ipFamilies = [] } = spec;
    if (!hasClusterIp(spec) || clusterIP === "None") return spec;
    const complete: string[] = [];
    for (const [i, family] of ipFamilies.entries()) {
      const wanted = clusterIPs[i];
      if (wanted) await this.#allocateIp(wanted, clusterIPs);
      complete.push(wanted || (await this.#allocateNextIp(family)));
    }
    return { ...spec, clusterIP: complete[0], clusterIPs: complete };
  }

  async #allocateIp(ip: string, clusterIPs: readonly string[]): Promise<void> {
    const [key = ""] = ipKeys(ip);
    const range = rangeFor(this.#context.ranges, ip);
    // A service keeps its address, even if the range has changed since.
    const isOutside =
      !this.#held.has(key) &&
      !(range && isServiceIp(range, ip)) &&
      !(await this.#listAddedRanges()).some((added) => isServiceIp(added, ip));
    if (!isOutside && (await this.#reserveKey(key))) return;
    const why = isOutside
      ? `the provided IP (${ip}) is not in the valid range. The range of valid IPs is ${range ? rangeText(range) : "another family's"}`
      : "provided IP is already allocated";
    throw this.#invalidFieldError(
      "spec.clusterIPs",
      clusterIPs,
      `failed to allocate IP ${ip}: ${why}`,
    );
  }

  async #allocateNextIp(family: string): Promise<string> {
    const range = this.#context.ranges.ips.find(({ address }) => address.family === family);
    const ip = range && (await this.#allocateNext(IP_RANGE, ipNumbers(range)));
    if (ip !== undefined) return ip;
    for (const added of range ? await this.#listAddedRanges() : []) {
      if (added.address.family !== family) continue;
      const other = await this.#allocateNext(IP_RANGE, ipNumbers(added));
      if (other !== undefined) return other;
    }
    const why = range ? "range is full" : `${family} is not configured on this cluster`;
    throw allocationError(`failed to allocate a serviceIP: ${why}`);
  }

  /** Ranges of the ServiceCIDRs that users have added, except those that are being deleted. */
  async #listAddedRanges(): Promise<readonly IpRange[]> {
    const { items } = await this.#context.storage.list(resourcePrefix(SERVICE_CIDR));
    return items
      .map(({ object }) => object as ServiceCIDR) // The prefix has only this kind.
      .filter(({ metadata }) => metadata.name !== DEFAULT_SERVICE_CIDR)
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .flatMap(rangesOfServiceCidr);
  }

  /**
   * Allocates node ports. Service ports with the same number but different protocols share one node
   * port. For example, DNS uses port 53 with both TCP and UDP.
   */
  async allocateNodePorts(spec: ServiceSpec): Promise<ServiceSpec> {
    if (!hasNodePorts(spec)) return spec;
    const { ports = [] } = spec;
    const byPort = new Map<number, number>();
    for (const { port, nodePort } of this.#isNew ? ports : [])
      if (nodePort && !byPort.has(port)) byPort.set(port, nodePort);
    const complete: ServicePort[] = [];
    for (const [i, port] of ports.entries()) {
      const wanted = port.nodePort || (allocatesNodePorts(spec) && byPort.get(port.port));
      const error = wanted ? await this.#allocatePort(wanted) : undefined;
      if (error !== undefined)
        throw this.#invalidFieldError(`spec.ports[${i}].nodePort`, wanted, error);
      const nodePort =
        wanted || (allocatesNodePorts(spec) ? await this.#allocateNextPort() : undefined);
      if (this.#isNew && nodePort) byPort.set(port.port, nodePort);
      complete.push(nodePort ? { ...port, nodePort } : port);
    }
    return spec.ports ? { ...spec, ports: complete } : spec;
  }

  async allocateHealthCheckPort(spec: ServiceSpec): Promise<ServiceSpec> {
    if (!hasHealthCheck(spec)) return spec;
    const { healthCheckNodePort: wanted } = spec;
    if (!wanted) return { ...spec, healthCheckNodePort: await this.#allocateNextPort() };
    const error = await this.#allocatePort(wanted);
    if (error === undefined) return spec;
    throw allocationError(`failed to allocate requested HealthCheck NodePort ${wanted}: ${error}`);
  }

  async rollBack(): Promise<void> {
    const { storage, dryRun } = this.#context;
    if (dryRun) return;
    for (const key of this.#taken) {
      const stored = await storage.get(key);
      if (stored) await storage.delete(key, stored.version);
    }
  }

  /** Reserves the port. Returns the reason if that is not possible, else undefined. */
  async #allocatePort(port: number): Promise<string | undefined> {
    const key = `${PORT_RANGE}${port}`;
    const { first, last } = this.#context.ranges.nodePorts;
    if (!this.#held.has(key) && (port < first || port > last)) {
      const range = nodePortsText({ first, last });
      return `provided port is not in the valid range. The range of valid ports is ${range}`;
    }
    return (await this.#reserveKey(key)) ? undefined : "provided port is already allocated";
  }

  async #allocateNextPort(): Promise<number> {
    const port = await this.#allocateNext(PORT_RANGE, portNumbers(this.#context.ranges.nodePorts));
    if (port === undefined) throw allocationError("failed to allocate a nodePort: range is full");
    return Number(port);
  }

  /** Reserves any free value; undefined if all are taken. */
  #allocateNext(prefix: string, numbers: NumberRange): Promise<string | undefined> {
    const isNew = (key: string): boolean => !this.#held.has(key) && !this.#taken.has(key);
    return findFreeNumber(numbers, {
      random: this.#context.random,
      take: async (value) =>
        isNew(`${prefix}${value}`) && (await this.#reserveKey(`${prefix}${value}`)),
      taken: async () =>
        (await this.#context.storage.list(prefix)).items.map(({ key }) => key.slice(prefix.length)),
    });
  }

  /** Reserves the key. Returns false if another service has it. */
  async #reserveKey(key: string): Promise<boolean> {
    if (this.#held.has(key) || this.#taken.has(key)) return true;
    const { storage, dryRun } = this.#context;
    const isFree = dryRun
      ? (await storage.get(key)) === undefined
      : (await storage.create(key, holderRecordOf(this.#service))) !== undefined;
    if (isFree) this.#taken.add(key);
    return isFree;
  }

  #invalidFieldError(field: string, value: unknown, why: string): ApiError {
    const errors = new FieldErrors();
    errors.invalid(field, value, why);
    return invalid(
      { group: "", kind: "Service" },
      this.#service.metadata.name ?? "",
      errors.causes,
    );
  }
}

function allocationError(why: string): ApiError {
  return new ApiError("InternalError", `Internal error occurred: ${why}`);
}
