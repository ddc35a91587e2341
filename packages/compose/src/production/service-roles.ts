/**
 * Decides how many copies of each service run, and how a release replaces them. A service gets
 * more copies only if there is evidence that it answers web requests and keeps no data. Pure.
 */
import { AWAITED_PORTS_MAX, type AwaitedPorts } from "@sagong/addons/annotations";
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/extensions";
import { usualPortOf } from "../addresses.ts";
import type { Mount, Workload } from "../workload.ts";
import type { ServiceCall } from "./service-calls.ts";

export interface ServiceRole {
  /** Whether other services or users may connect to it. Otherwise it is a worker. */
  readonly isServer: boolean;
  readonly replicas: number;
  /** Set if the old pods must end before the new ones start. */
  readonly stopsFirst: StopReason | undefined;
  /** The ports on which a new pod must listen before it gets traffic. */
  readonly awaitedPorts: AwaitedPorts | undefined;
}

/** `data`: it writes to a volume. `port`: it needs a port or network that only one pod can have. */
export type StopReason = "data" | "port" | "worker" | "requested";

export interface ProjectFacts {
  readonly workloads: readonly Workload[];
  readonly calls: readonly ServiceCall[];
  readonly servers: number;
}

/** More copies cost memory, and three already survive the loss of a server. */
const DEFAULT_REPLICAS_MAX = 3;

export function roleOf(workload: Workload, facts: ProjectFacts): ServiceRole {
  const isServer = isServerIn(workload, facts);
  const stopsFirst = stopReasonOf(workload, isServer);
  const isSpread =
    stopsFirst === undefined && isWebService(workload, facts) && !isBoundToServer(workload);
  const usual = isSpread ? Math.max(1, Math.min(facts.servers, DEFAULT_REPLICAS_MAX)) : 1;
  return {
    isServer,
    replicas: workload.replicas ?? usual,
    stopsFirst,
    awaitedPorts: isServer ? awaitedPortsOf(workload, facts.calls) : undefined,
  };
}

export function isClaim({ storage }: Mount): boolean {
  return storage.kind === "claim";
}

/** A dependency with the program of its dependent is that program's worker or migration. */
function isServerIn(workload: Workload, { workloads, calls }: ProjectFacts): boolean {
  const { name, ports } = workload;
  if (ports.length > 0 || calls.some(({ to }) => to === name)) return true;
  return workloads.some(
    (other) =>
      other.waitsFor?.some((one) => one.name === name) && programOf(other) !== programOf(workload),
  );
}

function programOf({ build, container }: Workload): string | undefined {
  return build ? `${build.context} ${build.dockerfileText ?? build.dockerfile}` : container.image;
}

/** Whether it answers a domain, directly or behind proxies. Caches and queues are never proxied. */
function isWebService(workload: Workload, { workloads, calls }: ProjectFacts): boolean {
  const web = new Set(workloads.filter(({ routes }) => routes.length > 0).map(({ name }) => name));
  const built = new Set(workloads.filter(({ build }) => build).map(({ name }) => name));
  // The loop also visits the names that it adds.
  for (const name of web) {
    for (const { from, to, isProxied } of calls) if (from === name && isProxied) web.add(to);
  }
  if (web.has(workload.name)) return true;
  // A web service may also call the project's own API. Databases are not called by HTTP.
  const { name } = workload;
  return (
    built.has(name) && calls.some(({ from, to, isHttp }) => isHttp && to === name && web.has(from))
  );
}

function stopReasonOf(workload: Workload, isServer: boolean): StopReason | undefined {
  const { mounts, replicas = 1, production } = workload;
  if (needsOwnPort(workload)) return "port";
  if (production?.order === "start-first") return undefined;
  // Replicas that share a volume can also share it with their successors.
  if (replicas <= 1 && mounts.some(isWritableData)) return "data";
  if (production?.order === "stop-first") return "requested";
  return isServer || replicas > 1 ? undefined : "worker";
}

function needsOwnPort({ ports, network }: Workload): boolean {
  const { annotations = {}, pod = {} } = network ?? {};
  const isShared = OFFER_NETWORK in annotations || JOIN_NETWORK in annotations;
  return isShared || pod.hostNetwork === true || ports.some(({ hostPort }) => hostPort);
}

export function isWritableData(mount: Mount): boolean {
  return !mount.isReadOnly && (isClaim(mount) || isOutsidePod(mount));
}

function isOutsidePod({ storage }: Mount): boolean {
  return storage.kind === "direct" && Boolean(storage.volume.hostPath ?? storage.volume.nfs);
}

function isBoundToServer({ mounts, pod }: Workload): boolean {
  const hasData = mounts.some((mount) => isClaim(mount) || isWritableData(mount));
  return hasData || pod.nodeSelector?.["kubernetes.io/hostname"] !== undefined;
}

/**
 * A port that gets web requests must be open. Other ports may never be, for example those of a
 * debugger.
 */
function awaitedPortsOf(
  workload: Workload,
  calls: readonly ServiceCall[],
): AwaitedPorts | undefined {
  const { name, routes, ports, network, container } = workload;
  // The node cannot tell which pod has opened a port of a shared network.
  if (network?.isJoined || network?.pod.hostNetwork) return undefined;
  const proxied = calls.filter(({ to, isProxied }) => to === name && isProxied);
  const required = [...routes, ...proxied].flatMap(({ port }) => port ?? []);
  if (required.length > 0) return { ports: firstPorts(required), isOptional: false };
  const listed = ports.filter(({ protocol }) => protocol === "TCP").map(({ number }) => number);
  const usual = usualPortOf(workload);
  if (ports.length === 0 && usual !== undefined) return { ports: [usual], isOptional: true };
  if (listed.length === 0 && (ports.length > 0 || container.readinessProbe)) return undefined;
  return { ports: firstPorts(listed), isOptional: true };
}

function firstPorts(ports: readonly number[]): readonly number[] {
  return [...new Set(ports)].slice(0, AWAITED_PORTS_MAX);
}
