/**
 * Converts a NetworkPolicy to rules. The API server accepts some invalid values for compatibility.
 * Such values allow no traffic.
 */
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type {
  IPBlock,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from "@sagong/api/gen/networking-v1";
import { parseRange } from "@sagong/api/meta";
import { selectorText } from "@sagong/api/selectors";
import type {
  Peer,
  PodSelection,
  PolicyRules,
  PortMatch,
  Protocol,
  TrafficRule,
} from "./traffic-rules.ts";

export function policyRules({ metadata, spec = {} }: NetworkPolicy): PolicyRules {
  const { namespace = "", name = "" } = metadata;
  const { podSelector = {}, ingress = [], egress = [], policyTypes = ["Ingress"] } = spec;
  const rule = (
    peers: readonly NetworkPolicyPeer[] | undefined,
    ports: readonly NetworkPolicyPort[] | undefined,
  ): TrafficRule => ({
    peers: peers?.length ? peers.flatMap((peer) => peerOf(peer, namespace)) : undefined,
    ports: ports?.length ? ports.map(portOf) : undefined,
  });
  return {
    policy: `${namespace}/${name}`,
    subjects: selectionOf({ name: namespace }, podSelector),
    ingress: policyTypes.includes("Ingress")
      ? ingress.map(({ from, ports }) => rule(from, ports))
      : undefined,
    egress: policyTypes.includes("Egress")
      ? egress.map(({ to, ports }) => rule(to, ports))
      : undefined,
  };
}

function peerOf(
  { ipBlock, namespaceSelector, podSelector = {} }: NetworkPolicyPeer,
  namespace: string,
): Peer[] {
  if (ipBlock) return ipBlockPeers(ipBlock);
  const namespaces = namespaceSelector ? { selector: namespaceSelector } : { name: namespace };
  return [{ kind: "pods", selection: selectionOf(namespaces, podSelector) }];
}

function ipBlockPeers({ cidr, except = [] }: IPBlock): Peer[] {
  const range = parseRange(cidr);
  const exceptions = except.map(parseRange);
  if (!range || exceptions.includes(undefined)) return [];
  return [{ kind: "block", range, except: exceptions.filter((each) => each !== undefined) }];
}

function portOf({ port, endPort, protocol: given = "TCP" }: NetworkPolicyPort): PortMatch {
  const protocol = given as Protocol; // The API server accepts no other protocols.
  if (port === undefined) return { kind: "all", protocol };
  if (typeof port === "string") return { kind: "name", protocol, name: port };
  return { kind: "range", protocol, first: port, last: endPort ?? port };
}

function selectionOf(namespaces: PodSelection["namespaces"], pods: LabelSelector): PodSelection {
  const place = "name" in namespaces ? namespaces.name : `{${selectorText(namespaces.selector)}}`;
  return { key: `${place}/{${selectorText(pods)}}`, namespaces, pods };
}
