/** Sums of the resources of a pod's containers. The results keep the format of the input. Pure. */
import type { Container, PodSpec } from "../gen/core-v1.ts";
import { formatInSameNotation } from "../meta/canonical-quantity.ts";
import { amountOf } from "./resource-requirements.ts";

/** Amounts by resource name, as in `requests`, `limits` and a quota's `hard`. */
export type ResourceList = Readonly<Record<string, string>>;

/**
 * The pod's peak usage of each resource. A pod-level amount (KEP-2837) replaces the sum of the
 * containers' amounts.
 */
export function podTotals(
  spec: PodSpec,
  list: "limits" | "requests",
  listOf: (container: Container) => ResourceList = ({ resources }) => resources?.[list] ?? {},
): ResourceList {
  const totals: Record<string, string> = {};
  // Each resource is summed only over the containers that name it, which keeps the run time linear.
  const users = new Map<string, { containers: Container[]; initContainers: Container[] }>();
  const lists = new Map<Container, ResourceList>();
  for (const part of ["containers", "initContainers"] as const) {
    for (const container of spec[part] ?? []) {
      lists.set(container, listOf(container));
      for (const name of Object.keys(lists.get(container) ?? {})) {
        users.getOrInsert(name, { containers: [], initContainers: [] })[part].push(container);
      }
    }
  }
  for (const [name, some] of users) {
    const textOf = (one: Container): string | undefined => lists.get(one)?.[name];
    const total = peakTotal(some, (one) => amountOf(textOf(one)));
    const texts = [...some.containers, ...some.initContainers].map(textOf);
    totals[name] = formatInSameNotation(total, texts.find((text) => amountOf(text) > 0n) ?? "0");
  }
  return { ...totals, ...spec.resources?.[list] };
}

/**
 * The maximum total at any time. Init containers run one after another before the main containers.
 * Sidecars keep running next to everything that starts after them.
 */
function peakTotal(
  { containers, initContainers = [] }: PodSpec,
  amount: (container: Container) => bigint,
): bigint {
  let running = containers.reduce((sum, one) => sum + amount(one), 0n);
  let sidecars = 0n;
  let start = 0n;
  for (const container of initContainers) {
    const needs = sidecars + amount(container);
    if (needs > start) start = needs;
    if (container.restartPolicy !== "Always") continue;
    running += amount(container);
    sidecars = needs;
  }
  return running > start ? running : start;
}
