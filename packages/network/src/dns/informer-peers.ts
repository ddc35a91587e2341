/** Finds the pods with the annotation `sagong.dev/names` in an informer. */
import { PODS } from "@sagong/api";
import { NAMES } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import type { ControllerContext } from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { WITH_ADDRESS } from "./informer-directory.js";
import { type Peer, type PeerDirectory, peerOf } from "./zone/peer.js";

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
/**
 * Indexes pods by the addresses that identify a query's sender. Node and loopback addresses are
 * left out, because other programs also send from them. Pods without the annotation are included,
 * because an old pod's status may still show an address that now belongs to such a pod.
 */
const BY_OWN_ADDRESS: IndexDefinition<Pod> = {
  keysOf: (pod) => {
    const { spec, status } = pod;
    if (spec?.hostNetwork || hasEnded(pod)) return [];
    const addresses = (status?.podIPs ?? []).map(({ ip }) => ip);
    if (addresses.includes(status?.hostIP ?? "")) return [];
    return addresses.filter((address) => !address.startsWith("127.") && address !== "::1");
  },
};

export function informerPeers(context: ControllerContext): PeerDirectory {
  const pods = context.informer(PODS, WITH_ADDRESS);
  const byUid = pods.index(BY_UID);
  const byName = pods.index(BY_NAME);
  const byAddress = pods.index(BY_OWN_ADDRESS);
  const onlyPeer = ([pod, another]: readonly Pod[]): Peer | undefined =>
    pod && !another ? cachedPeer(pod) : undefined;
  return {
    withUid: (uid) => onlyPeer(byUid.get(uid)),
    at: (address) => onlyPeer(byAddress.get(address)),
    named: (namespace, name) =>
      byName.get(`${namespace}/${name}`).flatMap((pod) => cachedPeer(pod) ?? []),
  };
}

function cachedPeer(pod: Pod): Peer | undefined {
  if (pod.metadata.annotations?.[NAMES] === undefined) return undefined;
  if (!PARSED.has(pod)) PARSED.set(pod, peerOf(pod));
  return PARSED.get(pod);
}
