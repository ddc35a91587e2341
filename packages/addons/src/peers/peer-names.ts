/**
 * The names that pods give themselves in annotations, answered by Docker's rules. The answer depends
 * on the pod that asks. Pure.
 *
 *   NAME, NAME.NETWORK       for the pod at the query's address
 *   NAME.UID.peers.ZONE      for the pod with this uid. It is the pod's first search domain, so this
 *                            also works if a proxy or NAT hides the address
 *   NAME.NAMESPACE.svc.ZONE  like NAME if a pod of the asker's namespace has this name, so that a
 *                            headless Service does not reveal a pod of another network
 *
 * PN1 Only a pod with the annotation gets such answers, and only about pods of its own namespace.
 * PN2 A name in the cluster's zone is never answered as a plain NAME.
 * PN3 A pod's names lead to its Service only for other pods. A program can reach itself by name
 *     before it is ready.
 */
import type { Directory } from "@sagong/network/dns";
import { PEERS_SUBDOMAIN, REPLICA_SUFFIX } from "../annotations/index.ts";
import type { Peer, PeerDirectory } from "./peer.ts";

/** Maximum number of addresses in an answer. */
const ADDRESSES_MAX = 256;

export class PeerNames {
  readonly #zone: string;
  readonly #peers: PeerDirectory;
  readonly #services: Pick<Directory, "service">;

  constructor(zone: string, peers: PeerDirectory, services: Pick<Directory, "service">) {
    this.#zone = zone;
    this.#peers = peers;
    this.#services = services;
  }

  /**
   * The addresses of a name, which must be in lower case. Empty if the name does not exist for the
   * asker, and undefined if the zone or an upstream server must answer.
   */
  addressesOf(name: string, from: string | undefined): readonly string[] | undefined {
    const searched = this.#parseSearchDomain(name);
    if (searched) {
      const asker = this.#peers.withUid(searched.uid);
      return (asker && this.#find(asker, searched.name)) ?? [];
    }
    const asker = from === undefined ? undefined : this.#peers.at(from);
    if (asker === undefined) return undefined;
    if (!`.${name}`.endsWith(`.${this.#zone}`)) return this.#find(asker, name);
    const { namespace } = asker;
    const short = stripSuffix(name, `.${namespace}.svc.${this.#zone}`);
    if (short === undefined || this.#peers.named(namespace, short).length === 0) return undefined;
    if (this.#services.service(namespace, short)?.spec?.clusterIP !== "None") return undefined;
    return this.#find(asker, short) ?? [];
  }

  /** Whether the name is in the search domain of a pod whose address has not been reported yet. */
  isFromUnknownPod(name: string): boolean {
    const searched = this.#parseSearchDomain(name);
    return searched !== undefined && this.#peers.withUid(searched.uid) === undefined;
  }

  #parseSearchDomain(name: string): { readonly name: string; readonly uid: string } | undefined {
    const rest = stripSuffix(name, `.${PEERS_SUBDOMAIN}.${this.#zone}`) ?? "";
    const dot = rest.lastIndexOf(".");
    return dot < 0 ? undefined : { name: rest.slice(0, dot), uid: rest.slice(dot + 1) };
  }

  /**
   * Searches the asking pod's networks in order, and answers from the first network where a running
   * pod has the name.
   */
  #find(asker: Peer, asked: string): readonly string[] | undefined {
    const name = asker.links.get(asked) ?? asked;
    let isKnown = false;
    for (const network of asker.networks.keys()) {
      const short = stripSuffix(name, `.${network}`);
      for (const one of short === undefined ? [name] : [name, short]) {
        const peers = this.#peersInNetwork(asker.namespace, network, one);
        const addresses = this.#stableAddress(asker, peers, one) ?? addressesOfRunning(peers);
        if (addresses.length > 0) return addresses;
        isKnown ||= peers.length > 0;
      }
    }
    return isKnown ? [] : undefined;
  }

  /** Undefined if the name leads to the pods themselves, as numbered names and pod names do. */
  #stableAddress(asker: Peer, peers: readonly Peer[], name: string): readonly string[] | undefined {
    const hasName = (peer: Peer): boolean =>
      peer.name !== name && [...peer.networks.values()].some((own) => own.includes(name));
    const served = peers.filter((peer) => peer.service !== undefined && hasName(peer));
    if (served.some(({ uid }) => uid === asker.uid)) return [asker.address];
    const addresses = [...new Set(served.map(({ service = "" }) => service))].flatMap((service) => {
      const { clusterIP = "" } = this.#services.service(asker.namespace, service)?.spec ?? {};
      return clusterIP === "" || clusterIP === "None" ? [] : [clusterIP];
    });
    return addresses.length > 0 ? addresses.slice(0, ADDRESSES_MAX) : undefined;
  }

  #peersInNetwork(namespace: string, network: string, name: string): readonly Peer[] {
    const named = (one: string): readonly Peer[] =>
      this.#peers.named(namespace, one).filter((peer) => peer.networks.get(network)?.includes(one));
    const exact = name.endsWith(REPLICA_SUFFIX) ? [] : named(name);
    const [, stem, number] = /^(.+)-([1-9]\d{0,5})$/.exec(name) ?? [];
    if (exact.length > 0 || stem === undefined) return exact;
    return named(`${stem}${REPLICA_SUFFIX}`)
      .filter(({ state }) => state !== "stopping")
      .toSorted((one, other) => (one.rank < other.rank ? -1 : 1))
      .slice(Number(number) - 1, Number(number));
  }
}

/** A pod that is being deleted keeps its names until another pod has them. */
function addressesOfRunning(peers: readonly Peer[]): readonly string[] {
  const running = peers.filter(({ state }) => state === "running");
  const chosen = running.length > 0 ? running : peers.filter(({ state }) => state === "stopping");
  return [...new Set(chosen.map(({ address }) => address))].slice(0, ADDRESSES_MAX);
}

function stripSuffix(name: string, suffix: string): string | undefined {
  return name.endsWith(suffix) ? name.slice(0, -suffix.length) : undefined;
}
