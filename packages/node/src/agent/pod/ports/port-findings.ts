/**
 * Determines which process answers on a pod's ports, and writes messages that explain the fix. Pods
 * under the process runtime share the machine's network, so a process that listens on all addresses
 * answers for every pod. Pure.
 */
import type { EventDetails } from "@sagong/api/extensions";
import { hostAndPort } from "@sagong/base";
import type { PortOwner } from "../../runtime/model/port-holders.ts";
import type { WatchedPort } from "./watched-ports.ts";

export interface PodAddress {
  readonly uid: string;
  readonly ip: string;
}

/** A finding for the pod's events. During a conflict, the container is not ready. */
export interface PortProblem {
  readonly kind: "conflict" | "open-to-all";
  readonly reason: "PortConflict" | "PortOnAllAddresses";
  readonly port: number;
  readonly container: string;
  readonly message: string;
  readonly details?: EventDetails | undefined;
}

const ANY: readonly string[] = ["0.0.0.0", "::"];

/** Returns undefined if the pod itself answers on its own address, or if nobody answers. */
export function checkPort(
  { port, container, isHostPort }: WatchedPort,
  holders: readonly PortOwner[],
  { uid, ip }: PodAddress,
): PortProblem | undefined {
  const other = holders.find(({ pod }) => pod?.uid !== uid);
  if (other) {
    return {
      kind: "conflict",
      reason: "PortConflict",
      port,
      container,
      message: `Port ${port} of this pod is answered by ${holderText(other, port)}, so the pod is not ready. ${conflictAdvice(other, ip)}`,
      details: { cause: "PortAnswered", ...holderDetails(other, port) },
    };
  }
  const open = holders.find(({ address }) => ANY.includes(address));
  if (!open || isHostPort) return undefined;
  return {
    kind: "open-to-all",
    reason: "PortOnAllAddresses",
    port,
    container,
    message: `Container ${container} listens on ${formatListenAddress(open, port)}. This uses the port on the whole machine: it is open to the network, and no other pod here can use it. Listen on the pod's own address instead, $POD_IP (here ${ip})`,
  };
}

/**
 * The port on which a program failed to listen, and the IPv4 address if the program's output names
 * one.
 */
export interface PortInUse {
  readonly port: number | undefined;
  readonly address?: string | undefined;
}

/**
 * Explains that a container exited because its port was taken. `isInPod` is true if another
 * container in the same pod took the port.
 */
export function portInUseMessage(
  container: string,
  { port, address }: PortInUse,
  {
    holders,
    ip,
    isInPod = false,
  }: { readonly holders: readonly PortOwner[]; readonly ip: string; readonly isInPod?: boolean },
): string {
  const [holder] = holders;
  const ended = `Container ${container} ended because ${port === undefined ? "its port" : `port ${port}`} is taken`;
  if (!holder && isInPod) {
    return `${ended} by another container of its pod. They share an address: each needs a port of its own`;
  }
  if (!holder && ip === "127.0.0.1")
    return `${ended}. All pods of this machine share the address ${ip}, as on macOS, so each pod needs a port of its own`;
  const who = holder && port !== undefined ? ` by ${holderText(holder, port)}` : "";
  if (address !== ip) return `${ended}${who}. ${conflictAdvice(holder, ip)}`;
  return holder ? `${ended}${who}. ${adviceForHolder(holder)}` : ended;
}

/** Text such as `pod default/a, which listens on 0.0.0.0:8080`. */
export function holderText(holder: PortOwner, port: number): string {
  return `${ownerText(holder)}, which listens on ${formatListenAddress(holder, port)}`;
}

export function holderDetails({ address, pod, outsider }: PortOwner, port: number): EventDetails {
  return {
    port: String(port),
    address,
    pod: pod && `${pod.namespace}/${pod.name}`,
    process:
      outsider &&
      `process ${outsider.pid} (${outsider.program})${pod ? ` in ${outsider.nodeFolder}` : ""}`,
  };
}

function ownerText({ pod, outsider }: PortOwner): string {
  const process = outsider && `process ${outsider.pid} (${outsider.program})`;
  if (!pod && process && isSagongProcess(outsider)) return process;
  if (!pod) return `${process ?? "a process"} outside the cluster`;
  const name = `pod ${pod.namespace}/${pod.name}`;
  return process ? `${name} of another cluster, ${process} in ${outsider.nodeFolder}` : name;
}

/**
 * Whether the port's owner is one of Sagong's own processes. For example, the service proxy takes
 * ports 80 and 443 for the ingress.
 */
function isSagongProcess(outsider: PortOwner["outsider"]): boolean {
  return outsider?.program.startsWith("sagong ") === true;
}

function formatListenAddress({ address }: PortOwner, port: number): string {
  return hostAndPort(address, port);
}

const SHARED = "Pods here share the network of the machine";
const OWN_NETWORKS = "In a new cluster of `sagong start --network=pods`, each pod has all ports";

/** A pod that listens on all addresses also blocks pods that listen correctly. */
function conflictAdvice(holder: PortOwner | undefined, ip: string): string {
  if (holder?.pod && ANY.includes(holder.address)) {
    return `${SHARED}: that pod must listen on its own address and not on all, as every pod must, on $POD_IP (here ${ip}). ${OWN_NETWORKS}`;
  }
  const rule = `${SHARED}: each must listen on its own address, $POD_IP (here ${ip}), and not on 0.0.0.0 or ::`;
  return isSagongProcess(holder?.outsider) ? `${rule}. ${OWN_NETWORKS}` : rule;
}

/** Advice if the pod itself listens correctly. */
function adviceForHolder({ pod, outsider }: PortOwner): string {
  return pod && !outsider
    ? `${SHARED}: that pod must listen on its own address and not on all, as this one does`
    : `${SHARED}: stop that process, or let it use another port`;
}

/** Detects in a program's output that its port is taken. */
export function parseAddressInUse(output: string): PortInUse | undefined {
  const lines = output.split("\n").filter((text) => IN_USE.test(text));
  if (lines.length === 0) return undefined;
  // The last line may have no port: Node prints only the error code there.
  const ports = lines.flatMap((line) =>
    [...line.replaceAll(TIME_OF_DAY, "").matchAll(PORT)].map(([, port]) => Number(port)),
  );
  const address = lines.flatMap((line) => line.match(IPV4) ?? []).at(-1);
  return { port: ports.at(-1), ...(address === undefined ? {} : { address }) };
}

const IN_USE = /EADDRINUSE|address already in use/i;
const IPV4 = /\b\d{1,3}(?:\.\d{1,3}){3}\b/g;
const TIME_OF_DAY = /\d{1,2}:\d{2}:\d{2}/g;
/** Matches `0.0.0.0:8080`, `:::8080`, `*:8080:`, and Python's `('0.0.0.0', 8080)`. */
const PORT = /(?::|', )(\d{1,5})(?=$|[\s:,;)\]'"])/g;
