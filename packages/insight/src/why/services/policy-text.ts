/**
 * Describes what a network policy allows. The text continues a sentence that begins with the
 * policy's name. Pure.
 */
import { rangeText } from "@sagong/api/meta";
import { selectorText } from "@sagong/api/selectors";
import type {
  Peer,
  PodSelection,
  PolicyRules,
  PortMatch,
  TrafficRule,
} from "@sagong/network/network-policy/plan";
import { formatList } from "../answer.ts";

export function policyText({ subjects, ingress, egress }: PolicyRules): string {
  const rule = ({ peers, ports }: TrafficRule): string => {
    const who = peers ? formatFullList(peers.map((peer) => peerText(peer, subjects))) : "everyone";
    return ports ? `${who} at ${formatFullList(ports.map(portText))}` : who;
  };
  const some = (rules: readonly TrafficRule[]): string => rules.map(rule).join(", and ");
  return [
    ...(ingress ? [ingress.length === 0 ? "lets nothing in" : `lets in ${some(ingress)}`] : []),
    ...(egress ? [egress.length === 0 ? "lets nothing out" : `lets out to ${some(egress)}`] : []),
  ].join("; ");
}

function peerText(peer: Peer, subjects: PodSelection): string {
  if (peer.kind === "block") {
    const except = peer.except.map(rangeText);
    return `${rangeText(peer.range)}${except.length > 0 ? ` without ${formatFullList(except)}` : ""}`;
  }
  const { namespaces, pods } = peer.selection;
  const labels = selectorText(pods);
  const who = labels === "" ? "all pods" : `pods with ${labels}`;
  if ("name" in namespaces) {
    const isOwn = "name" in subjects.namespaces && subjects.namespaces.name === namespaces.name;
    return `${who} of ${isOwn ? "its namespace" : `namespace/${namespaces.name}`}`;
  }
  const places = selectorText(namespaces.selector);
  return `${who} of ${places === "" ? "all namespaces" : `namespaces with ${places}`}`;
}

export function portText(port: PortMatch): string {
  if (port.kind === "all") return `all ${port.protocol} ports`;
  if (port.kind === "name") return `the ${port.protocol} port named ${port.name}`;
  const { protocol, first, last } = port;
  return first === last ? `${protocol} port ${first}` : `${protocol} ports ${first} to ${last}`;
}

function formatFullList(texts: readonly string[]): string {
  return formatList(texts, texts.length);
}
