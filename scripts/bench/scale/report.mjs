// @ts-check
/** A record of the benchmark as Markdown, for the terminal and the docs. */
import { table } from "../../generate/docs/markdown.mjs";

/** @typedef {import("./run-phases.mjs").ScaleRecord} ScaleRecord */

/** @param {ScaleRecord} record */
export function reportOf(record) {
  const { machine, size, unreadyNodes, restarts, lostLeases, phases } = record;
  const failed = phases.reduce((sum, { writes }) => sum + (writes?.failed ?? 0), 0);
  const facts = [
    `- **Run:** commit ${machine.commit} on ${machine.cores} cores, with Node ${machine.node}.`,
    `- **Size:** ${whole(size.nodes)} nodes, and ${whole(size.pods)} pods of ${whole(size.deployments)} deployments, with ${whole(size.services)} services in ${size.namespaces} namespaces. The update replaces ${whole(size.updatedPods)} pods.`,
    `- **Faults:** ${unreadyNodes} nodes marked not ready, ${failed} failed writes, ${restarts} restarted processes, ${lostLeases} lost leases.`,
  ];
  return [facts.join("\n"), phaseTable(record), processTable(record)].join("\n\n");
}

/** @param {ScaleRecord} record */
function phaseTable({ phases }) {
  const cells = phases.map(({ name, seconds, writes, cpuSeconds, peakMB }) => [
    name,
    whole(seconds),
    ...[writes?.p50Ms, writes?.p99Ms, writes?.maxMs].map(whole),
    (sumOf(Object.values(cpuSeconds)) / seconds).toFixed(2),
    whole(sumOf(Object.values(peakMB))),
  ]);
  const writes = ["write p50, ms:", "p99:", "slowest:"];
  return table(["phase", "seconds:", ...writes, "busy cores:", "peak memory, MB:"], cells);
}

/** @param {ScaleRecord} record */
function processTable({ phases }) {
  const cells = Object.keys(phases.at(-1)?.peakMB ?? {}).map((name) => [
    `\`${name}\``,
    whole(sumOf(phases.map(({ cpuSeconds }) => cpuSeconds[name] ?? 0))),
    whole(Math.max(...phases.map(({ peakMB }) => peakMB[name] ?? 0))),
  ]);
  return table(["process", "CPU seconds:", "memory at a peak, MB:"], cells);
}

/** @param {readonly number[]} values */
function sumOf(values) {
  return values.reduce((sum, value) => sum + value, 0);
}

/** @param {number | undefined} value */
function whole(value) {
  return value === undefined ? "" : Math.round(value).toLocaleString("en");
}
