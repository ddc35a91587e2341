/** Extracts the DNS data of a pod that has the annotation `sagong.dev/names`. Pure. */
import { NAMES_SERVICE } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import {
  annotatedHostname,
  LINKS,
  NAMES,
  namesAnnotationError,
  type NetworkNames,
  parseLinks,
  parseNames,
} from "../annotations/index.ts";

export interface Peer {
  readonly uid: string;
  readonly namespace: string;
  /** Sort key for numbering replicas. The oldest replica sorts first. */
  readonly rank: string;
  /** Names by network, including the host name. */
  readonly networks: NetworkNames;
  /** Names by alias. */
  readonly links: ReadonlyMap<string, string>;
  /** IPv4 if the pod has it: Docker's networks have no IPv6 by default, and programs rely on that. */
  readonly address: string;
  /** The pod's own name. It never leads to a Service. */
  readonly name: string;
  /** Name of the Service to whose address the other names lead. */
  readonly service: string | undefined;
  readonly state: "running" | "stopping" | "ended";
}

/** Lookups by key. None of them searches all pods. */
export interface PeerDirectory {
  withUid(uid: string): Peer | undefined;
  /** Undefined unless exactly one pod has the address. */
  at(address: string): Peer | undefined;
  /** The pods of a namespace that have the name in any network. */
  named(namespace: string, name: string): readonly Peer[];
}

/** Undefined for a pod without valid annotations. Other API servers do not validate them. */
export function peerOf(pod: Pod): Peer | undefined {
  const { metadata, spec, status } = pod;
  const { [NAMES]: names, [LINKS]: links = "" } = metadata.annotations ?? {};
  if (names === undefined || status?.podIP === undefined) return undefined;
  if (namesAnnotationError(NAMES, names) ?? namesAnnotationError(LINKS, links)) return undefined;
  const { uid = "", namespace = "", name = "", creationTimestamp = "" } = metadata;
  const hostname = annotatedHostname(pod) ?? spec?.hostnameOverride ?? spec?.hostname ?? name;
  return {
    uid,
    namespace,
    rank: `${creationTimestamp} ${name}`,
    networks: new Map(
      [...parseNames(names)].map(([network, own]) => [network, [...own, hostname.toLowerCase()]]),
    ),
    links: parseLinks(links),
    address: status.podIPs?.find(({ ip }) => !ip.includes(":"))?.ip ?? status.podIP,
    name,
    service: metadata.annotations?.[NAMES_SERVICE],
    state: stateOf(pod),
  };
}

function stateOf(pod: Pod): Peer["state"] {
  const containers = pod.status?.containerStatuses ?? [];
  const isOver = containers.length > 0 && containers.every(({ state }) => state?.terminated);
  if (isOver || hasEnded(pod)) return "ended";
  return pod.metadata.deletionTimestamp === undefined ? "running" : "stopping";
}
