/**
 * Decides at which step of a cluster's start each process is launched. Loading a process's code
 * keeps a CPU busy for about 0.4 s. If there are fewer CPUs than processes, dependencies load
 * first.
 */
import type { ComponentProcess } from "../layout/component-commands.ts";

/** The steps of a start, in their order. The store's members begin before the first one. */
export type StartStep = "begin" | "store-answers" | "api-server-ready" | "nodes-ready";

export interface StartConditions {
  /** Number of CPUs left for other processes once the store members are running. */
  readonly processors: number;
  /** Whether the cluster has run before. If so, it may have pods, which need DNS from their start. */
  readonly hasRun: boolean;
}

/** Returns the processes of each step. `parts` are all processes except the store's members. */
export function startOrder(
  parts: readonly ComponentProcess[],
  { processors, hasRun }: StartConditions,
): ReadonlyMap<StartStep, readonly ComponentProcess[]> {
  if (processors >= parts.length) return new Map([["begin", parts]]);
  const order = Map.groupBy(parts, (part) => stepOf(part.name, hasRun));
  return order;
}

function stepOf(name: string, hasRun: boolean): StartStep {
  switch (name) {
    case "apiserver":
      return "begin";
    case "controller-manager":
    case "scheduler":
      return "api-server-ready";
    case "dns":
    case "ingress":
      return hasRun ? "store-answers" : "nodes-ready";
    default:
      return "store-answers"; // Node agents and the proxy.
  }
}
