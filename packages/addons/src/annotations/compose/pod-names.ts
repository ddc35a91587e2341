/**
 * Annotations that give a pod Docker-style names and networking. The cluster's DNS serves `names`
 * and `links`. The node applies the other annotations. Pure.
 */
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";

/** Lists the pod's networks and the pod's names in each network: `front=web,www; back=web`. */
export const NAMES = "sagong.dev/names";
/** Aliases that only this pod can resolve, written as alias=target: `database=db`. */
export const LINKS = "sagong.dev/links";
/** Sets a host name that `spec.hostname` does not allow, or that a StatefulSet would overwrite. */
export const HOSTNAME = "sagong.dev/hostname";
/** Names for the node's address in the pod's /etc/hosts: `host.docker.internal`. */
export const HOST_GATEWAY = "sagong.dev/host-gateway";

/** A name that ends in this text stands for numbered names: `web-#` is `web-1`, `web-2`, … */
export const REPLICA_SUFFIX = "-#";
/**
 * A subdomain of the cluster's domain. `NAME.UID.peers` resolves NAME from the viewpoint of the pod
 * with that uid.
 */
export const PEERS_SUBDOMAIN = "peers";

/** Names by network. */
export type NetworkNames = ReadonlyMap<string, readonly string[]>;

/** Limits of each annotation. They bound the size of the DNS server's index. */
const NAMES_MAX = 256;
const NETWORKS_MAX = 64;
/** Limits of DNS (RFC 1035 §2.3.4) and Linux. */
const NAME_CHARACTERS_MAX = 253;
const HOSTNAME_CHARACTERS_MAX = 64;
const NAME = /^[\w-]{1,63}(?:\.[\w-]{1,63})*$/;
export const PEER_NAME_FORM =
  'a name of letters, digits, "_", "-" and ".", with at most 63 between two dots';

export function isPeerName(text: string): boolean {
  return text.length <= NAME_CHARACTERS_MAX && NAME.test(text);
}

/** All parsers throw an error that names the invalid part. They return names in lower case. */
export function parseNames(text: string): NetworkNames {
  const networks = new Map<string, readonly string[]>();
  let count = 0;
  for (const entry of split(text, ";", NETWORKS_MAX)) {
    const [network, list] = parsePair(entry, "NETWORK=NAME,NAME, such as front=web,www");
    const names = split(list, ",", NAMES_MAX).map((name) =>
      name.endsWith(REPLICA_SUFFIX)
        ? `${parseName(name.slice(0, -REPLICA_SUFFIX.length))}${REPLICA_SUFFIX}`
        : parseName(name),
    );
    networks.set(network, [...(networks.get(network) ?? []), ...names]);
    count += names.length;
  }
  if (count > NAMES_MAX) throw new Error(`has ${count} names, expected at most ${NAMES_MAX}`);
  return networks;
}

export function namesText(networks: NetworkNames): string {
  return [...networks].map(([network, names]) => `${network}=${names.join(",")}`).join("; ");
}

/** Names by alias. */
export function parseLinks(text: string): ReadonlyMap<string, string> {
  const pairs = split(text, ",", NAMES_MAX).map((entry) =>
    parsePair(entry, "ALIAS=NAME, such as database=db"),
  );
  return new Map(pairs.map(([alias, name]) => [alias, parseName(name)]));
}

export function linksText(links: ReadonlyMap<string, string>): string {
  return [...links].map(([alias, name]) => `${alias}=${name}`).join(",");
}

export function parseHostGateway(text: string): readonly string[] {
  return split(text, ",", NAMES_MAX).map(parseName);
}

export function isHostname(text: string): boolean {
  return text.length <= HOSTNAME_CHARACTERS_MAX && isPeerName(text);
}

/** The host name that the pod asks for in its annotation. Capitals are kept. */
export function annotatedHostname({ metadata }: Pod): string | undefined {
  const text = metadata.annotations?.[HOSTNAME];
  return text !== undefined && isHostname(text) ? text : undefined;
}

/**
 * Validates one of these annotations and returns the error, if any. Other annotations return
 * undefined.
 */
export function namesAnnotationError(key: string, text: string): string | undefined {
  if (key === HOSTNAME && !isHostname(text))
    return `expected ${PEER_NAME_FORM}, and ${HOSTNAME_CHARACTERS_MAX} in all`;
  try {
    if (key === NAMES) parseNames(text);
    if (key === LINKS) parseLinks(text);
    if (key === HOST_GATEWAY) parseHostGateway(text);
    if (key === OFFER_NETWORK || key === JOIN_NETWORK) parseName(text);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

function split(text: string, separator: string, limit: number): readonly string[] {
  const entries = text
    .split(separator)
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
  if (entries.length <= limit) return entries;
  throw new Error(`has ${entries.length} entries, expected at most ${limit}`);
}

function parsePair(entry: string, expected: string): readonly [name: string, value: string] {
  const at = entry.indexOf("=");
  if (at < 0) throw new Error(`${JSON.stringify(entry)} is invalid, expected ${expected}`);
  return [parseName(entry.slice(0, at).trim()), entry.slice(at + 1).trim()];
}

function parseName(text: string): string {
  if (isPeerName(text)) return text.toLowerCase();
  throw new Error(`${JSON.stringify(text)} is invalid, expected ${PEER_NAME_FORM}`);
}
