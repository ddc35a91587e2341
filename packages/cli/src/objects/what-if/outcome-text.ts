/** The predicted result of a change as text. Pure. */
import { humanDuration } from "@sagong/api/meta";
import { escapeLine } from "@sagong/base";
import { formatTable, PLAIN, type Style } from "@sagong/base/terminal";
import type { NodeOutcome, Outcome, PlacedPod, WorkloadOutcome } from "@sagong/insight/fork";
import { explanationText } from "@sagong/insight/text";
import { amountText } from "@sagong/insight/why";
import { problemsText } from "./problems-text.ts";

/** Events that a simulation cannot predict. */
const UNFORESEEN =
  "whether images can be pulled; whether programs start, get ready in time and keep running; the effects of autoscalers, cron jobs and operators";

export function outcomeText(outcome: Outcome, style: Style = PLAIN): string {
  const { workloads, blocked, waiting, budgets, nodes, tookMs, isAtRest, unseen } = outcome;
  const table = workloads.length === 0 ? "" : nodesText(nodes);
  const answers = [...blocked, ...waiting, ...budgets];
  return [
    workloads.length === 0 ? "No pods would be created, deleted or moved.\n" : "",
    ...workloads.map((one) => workloadText(one, style)),
    ...(answers.length > 0 ? ["\n"] : []),
    ...answers.map((answer) => explanationText(answer, { nodes: false })),
    problemsText(outcome, style),
    table === "" ? "" : `\n${table}`,
    "\n",
    isAtRest
      ? ""
      : "Pods would still be created and deleted after an hour. This is the state at that time.\n",
    workloads.length === 0
      ? ""
      : `Done after ${humanDuration(tookMs)}, plus the time that programs take to start.\n`,
    `${style.dim(`Not predicted: ${UNFORESEEN}.`)}\n`,
    ...(outcome.unpredicted ?? []).map(
      (phrase) => `${style.warn("Unknown for this change:")} ${escapeLine(phrase)}.\n`,
    ),
    unseen.length === 0
      ? ""
      : `Not included, because permission is missing: ${unseen.join(", ")}.\n`,
    unseen.includes("nodes") ? "Every new pod is assumed to find a node and its volumes.\n" : "",
  ].join("");
}

function workloadText(workload: WorkloadOutcome, style: Style): string {
  const { about, created, removed, placed, completed = 0, wanted, ready } = workload;
  const parts = [
    ...(created.length > 0 ? [`${created.length} new${podsPerNodeText(created)}`] : []),
    ...(removed.length > 0 ? [`${removed.length} gone${podsPerNodeText(removed)}`] : []),
    ...(placed.length > 0
      ? [`${placed.length} that waited get a node${podsPerNodeText(placed)}`]
      : []),
    ...(completed > 0 ? [`${completed} completed`] : []),
  ];
  const least =
    ready.least < Math.min(ready.before, ready.after) ? `, ${ready.least} at the lowest` : "";
  const state = `ready ${ready.before} → ${ready.after} of ${wanted.after}${least}`;
  const marked = ready.after < wanted.after ? style.bad(state) : style.good(state);
  const isOver = completed > 0 && wanted.after === 0;
  return `${style.strong(about)}: ${(isOver ? parts : [...parts, marked]).join("; ")}\n`;
}

/** Number of pods per node: ` (node-1: 2, node-2: 1)`. */
function podsPerNodeText(pods: readonly PlacedPod[]): string {
  const counts = new Map<string, number>();
  for (const { node = "no node" } of pods) counts.set(node, (counts.get(node) ?? 0) + 1);
  const shown = [...counts].toSorted(([a], [b]) => (a < b ? -1 : 1)).slice(0, MAX_NODES);
  const more = counts.size > shown.length ? ", …" : "";
  return ` (${shown.map(([node, count]) => `${node}: ${count}`).join(", ")}${more})`;
}

const MAX_NODES = 6;
const MAX_ROWS = 20;
const SHOWN = ["cpu", "memory"] as const;

/** A table of the changed nodes, limited to the first ones. */
function nodesText(nodes: readonly NodeOutcome[]): string {
  const changed = nodes.filter(
    ({ change, before, after }) =>
      change !== undefined || ["pods", ...SHOWN].some((name) => before[name] !== after[name]),
  );
  if (changed.length === 0) return "";
  const rows = changed.slice(0, MAX_ROWS).map(({ node, change, before, after, allocatable }) => {
    const amounts = SHOWN.map((name) => {
      const text = (amount: number): string => amountText(name, amount);
      const now = change === "removed" ? "" : ` of ${text(allocatable[name] ?? 0)}`;
      return `${beforeAfterText(text(before[name] ?? 0), text(after[name] ?? 0))}${now}`;
    });
    const label = change === undefined ? node : `${node} (${change})`;
    return [label, beforeAfterText(`${before["pods"] ?? 0}`, `${after["pods"] ?? 0}`), ...amounts];
  });
  const more = changed.length > MAX_ROWS ? `and ${changed.length - MAX_ROWS} more nodes\n` : "";
  return `${formatTable([["NODE", "PODS", "CPU ASKED FOR", "MEMORY ASKED FOR"], ...rows])}${more}`;
}

function beforeAfterText(before: string, after: string): string {
  return before === after ? before : `${before} → ${after}`;
}
