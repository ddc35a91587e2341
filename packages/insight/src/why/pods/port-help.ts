/**
 * Advice for a pod whose port is used by another pod. Pods that run as host processes share the
 * machine's network. If one such pod listens on all addresses, it occupies the port for every pod.
 * Pure.
 */
import { PODS, type Stored } from "@sagong/api";
import { type EventDetails, eventDetailsOf } from "@sagong/api/extensions";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import type { Facts } from "../facts.ts";
import { podTemplate } from "./pod-template.ts";

const EVERYWHERE: readonly string[] = ["0.0.0.0", "::"];

/** False if another program only responds on the container's port. The container then keeps running. */
export function canKillContainer(event: Event): boolean {
  return eventDetailsOf(event).cause !== "PortAnswered";
}

/** Undefined if no event names the program that has the port. */
export function portHelp(
  facts: Facts,
  pod: Stored<Pod>,
  events: readonly Event[],
): readonly string[] | undefined {
  const holder = events.map(eventDetailsOf).findLast((one) => one.pod ?? one.process);
  if (!holder) return undefined;
  const { port, address = "" } = holder;
  const isEverywhere = EVERYWHERE.includes(address);
  if (holder.process !== undefined)
    return isEverywhere ? externalProcessHelp(holder) : [OWN_ADDRESS];
  const [namespace = "", name = ""] = holder.pod?.split("/") ?? [];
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
function externalProcessHelp({ pod, port, process }: EventDetails): readonly string[] {
  const who = pod ? `pod ${pod} of another cluster, ${process},` : process;
  const there = pod ? "let it listen on its own address there ($POD_IP), or delete it" : "stop it";
  return [
    `${who} uses port ${port} on the whole machine: ${there}; or let this program use another port`,
  ];
}

const OWN_ADDRESS =
  "let the program listen on $POD_IP (in a command: $(POD_IP)), and not on 0.0.0.0 or ::";
