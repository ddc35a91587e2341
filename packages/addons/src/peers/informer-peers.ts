/** Finds the pods with the annotation `sagong.dev/names` in an informer. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { IndexDefinition, Informer } from "@sagong/client/informer";
import { BY_SENDER_ADDRESS, hasAddress } from "@sagong/network/dns";
import { NAMES } from "../annotations/index.ts";
import { type Peer, type PeerDirectory, peerOf } from "./peer.ts";

/** Each version of a pod is parsed once. */
const PARSED = new WeakMap<Pod, Peer | undefined>();

const BY_UID: IndexDefinition<Pod> = {
  keysOf: (pod) => (cachedPeer(pod) ? [pod.metadata.uid ?? ""] : []),
};
const BY_NAME: IndexDefinition<Pod> = {
  keysOf: (pod) => {
    const peer = cachedPeer(pod);
    if (!peer) return [];
    const names = new Set([...peer.networks.values()].flat());
    return [...names].map((name) => `${peer.namespace}/${name}`);
  },
};

export function informerPeers(pods: Informer<Pod>): PeerDirectory {
  const byUid = pods.index(BY_UID);
  const byName = pods.index(BY_NAME);
  const byAddress = pods.index(BY_SENDER_ADDRESS);
  const onlyPeer = ([pod, another]: readonly Pod[]): Peer | undefined =>
    pod && !another ? cachedPeer(pod) : undefined;
  return {
    withUid: (uid) => onlyPeer(byUid.get(uid)),
    at: (address) =>
      isLoopback(address)
        ? undefined
        : onlyPeer(byAddress.get(address).filter((pod) => ownsAddress(pod, address))),
    named: (namespace, name) =>
      byName.get(`${namespace}/${name}`).flatMap((pod) => cachedPeer(pod) ?? []),
  };
}

/**
 * Whether the address identifies the pod as a query's sender. Other programs also send from a node's
 * address. Pods without the annotation count, because an old pod's status may still show an address
 * that now belongs to such a pod.
 */
function ownsAddress(pod: Pod, address: string): boolean {
  return hasAddress(pod, address) && !pod.spec?.hostNetwork && !hasAddress(pod, pod.status?.hostIP);
}

function isLoopback(address: string): boolean {
  return address.startsWith("127.") || address === "::1";
}

function cachedPeer(pod: Pod): Peer | undefined {
  if (pod.metadata.annotations?.[NAMES] === undefined) return undefined;
  if (!PARSED.has(pod)) PARSED.set(pod, peerOf(pod));
  return PARSED.get(pod);
}
