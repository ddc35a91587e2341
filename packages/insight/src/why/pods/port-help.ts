/**
 * Advice for a pod whose port is used by another pod. Pods that run as host processes share the
 * machine's network. If one such pod listens on all addresses, it occupies the port for every pod.
 * Pure.
 */
import { MESSAGE_PARTS, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Facts } from "../facts.ts";
import { podTemplate } from "./pod-template.ts";

export interface PortHolder {
  /** Undefined if the program belongs to no pod. */
  readonly pod?: { readonly namespace: string; readonly name: string } | undefined;
  readonly port: string;
  /** Whether the program listens on all addresses, which includes every pod's address. */
  readonly isEverywhere: boolean;
  /** The process, if it belongs to no pod of this cluster. */
  readonly outsider?: string | undefined;
}

/** Format of the events that port-findings.ts in the node agent writes. Older events say "no pod's". */
const HOLDER = new RegExp(
  String.raw`\bby (?:pod ([^\s/]+)/([^\s,]+))?(?: ${MESSAGE_PARTS.otherCluster} )?(process \d+ .*?)?(?:, no pod's| ${MESSAGE_PARTS.outsideCluster})?${MESSAGE_PARTS.listensOn} (\S+):(\d+)`,
);
const EVERYWHERE: readonly string[] = ["0.0.0.0", "[::]"];

/**
 * Matches the event about another program that responds on the container's port. The container then
 * keeps running but is not ready.
 */
const ANSWERED = new RegExp(String.raw`^Port \d+ ${MESSAGE_PARTS.portAnswered} `);

export function canKillContainer(message: string): boolean {
  return !ANSWERED.test(message);
}

/** Parses an event's message. Undefined if it names no program. */
export function parsePortHolder(message: string): PortHolder | undefined {
  const [, namespace, name, outsider, address, port] = HOLDER.exec(message) ?? [];
  if (!address || !port || (!name && !outsider)) return undefined;
  const isEverywhere = EVERYWHERE.includes(address);
  const pod = namespace && name ? { pod: { namespace, name } } : {};
  return { ...pod, port, isEverywhere, ...(outsider ? { outsider } : {}) };
}

/** Undefined if the messages are not about an occupied port. */
export function portHelp(
  facts: Facts,
  pod: Stored<Pod>,
  messages: readonly string[],
): readonly string[] | undefined {
  const holder = messages.map(parsePortHolder).findLast((one) => one !== undefined);
  if (!holder) return undefined;
  if (!holder.pod || holder.outsider !== undefined) return externalProcessHelp(holder);
  const { port, isEverywhere } = holder;
  const { namespace, name } = holder.pod;
  const there = facts.find(PODS, { namespace, name });
  if (there === undefined) return undefined;
  const who = `pod/${name}${namespace === pod.metadata.namespace ? "" : ` of ${namespace}`}`;
  if (there === "absent")
    return [`wait for the next start: ${who}, which had port ${port}, is gone`];
  if (!isEverywhere) return [OWN_ADDRESS];
  const [own, other] = [podTemplate(facts, pod), podTemplate(facts, there)];
  if (!own || !other || own.workload.metadata.uid !== other.workload.metadata.uid) {
    return [
      `let ${who} listen on its own address, $POD_IP: it uses port ${port} on the addresses of all pods`,
    ];
  }
  if (own.isOld || !other.isOld) return [OWN_ADDRESS];
  return [
    `so that the new pod gets port ${port}, which ${who} of the older template uses on all addresses (until then no pod answers): ${other.removal}`,
  ];
}

/** Solutions for programs on this machine that the cluster cannot stop. */
function externalProcessHelp({
  pod,
  port,
  outsider = "",
  isEverywhere,
}: PortHolder): readonly string[] {
  const who = pod ? `pod ${pod.namespace}/${pod.name} of another cluster, ${outsider},` : outsider;
  if (!isEverywhere) return [OWN_ADDRESS];
  const there = pod ? "let it listen on its own address there ($POD_IP), or delete it" : "stop it";
  return [
    `${who} uses port ${port} on the whole machine: ${there}; or let this program use another port`,
  ];
}

const OWN_ADDRESS =
  "let the program listen on $POD_IP (in a command: $(POD_IP)), and not on 0.0.0.0 or ::";
