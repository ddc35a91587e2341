/**
 * Connects to a pod's port as if from inside the pod. Pods in this runtime share the machine's
 * network, so a process that listens on all addresses would answer for every pod. The port's owner
 * is therefore checked first. If the pod does not own the port, the connection is refused, as it
 * would be in the pod's own network.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connectError } from "../dial-error.ts";
import type { PodSandbox } from "../model/pod-sandbox.ts";
import type { PortOwner } from "../model/port-holders.ts";
import type { ContainerRuntime } from "../runtime.ts";

export interface PodPort {
  readonly sandbox: PodSandbox;
  readonly port: number;
  /** Undefined if the system does not provide this information. */
  readonly findPortHolders: ContainerRuntime["findPortHolders"];
}

/** Address for servers that are meant for their own pod only. All pods of this machine share it. */
const LOOPBACK = "127.0.0.1";

/** Rejects with `RuntimeError` and Go's text. */
export async function connectToPod(place: PodPort): Promise<Socket> {
  const { port } = place;
  const address = place.sandbox.ip;
  const isOwn = (at: string): Promise<boolean | undefined> => isOnlyListener(place, at);
  try {
    if ((await isOwn(address)) ?? true) return await open(address, port);
    if (await isOwn(LOOPBACK)) return await open(LOOPBACK, port);
    throw Object.assign(new Error("nobody listens there"), { code: "ECONNREFUSED" });
  } catch (error) {
    throw connectError(error, `${address}:${port}`);
  }
}

/** Whether only the pod listens on the address. Undefined if the system does not provide this information. */
async function isOnlyListener(
  { sandbox, port, findPortHolders }: PodPort,
  address: string,
): Promise<boolean | undefined> {
  const places = [{ sandboxId: sandbox.id, address, port, protocol: "TCP" }] as const;
  const [holders] = (await findPortHolders?.(places)) ?? [];
  const isPods = ({ pod, isPresumed }: PortOwner): boolean =>
    // Trust a presumed owner only on the pod's own address, which no other process knows.
    pod?.uid === sandbox.config.uid && !(isPresumed && address !== sandbox.ip);
  return holders && holders.length > 0 && holders.every(isPods);
}

async function open(host: string, port: number): Promise<Socket> {
  // Each side may half-close the connection.
  const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
  await once(socket, "connect");
  return socket;
}
