// @ts-check
/** A record of the benchmark as Markdown, for the terminal and the docs. */
import { table } from "../../generate/docs/markdown.mjs";
import { NODES } from "./counts.mjs";

/** @typedef {import("./run-phases.mjs").ScaleRecord} ScaleRecord */
/** @typedef {import("./run-phases.mjs").PlaneRecord} PlaneRecord */

const UNITS = /** @type {const} */ ([
  ["minute", "an idle minute"],
  ["heartbeat", "a heartbeat"],
  ["pod", "a pod"],
]);
const MEASURES = Object.entries({
  requests: "requests",
  requestKinds: "requests at the server",
  watchEvents: "watch events",
  decodedEvents: "decoded events",
  storeWrites: "store writes",
  storeBytes: "stored bytes",
  proposals: "Raft entries",
  syncs: "syncs",
  diskBytes: "bytes to disk",
  wakeUps: "wake-ups",
  cpuMs: "CPU, ms",
});
/** Measures that only repeat others in a sum. */
const DETAILS = new Set(["requestKinds", "decodedEvents"]);
/** Measures of processes. Their sums are those of the control plane, without the simulated nodes. */
const OF_PROCESSES = new Set(["diskBytes", "wakeUps", "cpuMs"]);
/** Rows with smaller values are noise of the subtraction. */
const SHOWN_MIN = 0.02;

/** The phases and processes of this build. @param {ScaleRecord} record */
export function reportOf(record) {
  const facts = [...runFacts(record), `- **Faults:** ${faultsOf(record)}.`];
  return [facts.join("\n"), phaseTable(record), processTable(record)].join("\n\n");
}

/** Times and sums of counts, with a column for each plane. @param {ScaleRecord} record */
export function comparisonOf(record) {
  const { machine, kubernetes, beside } = record;
  const planes = [record, ...beside];
  const facts = [
    ...runFacts(record),
    ...(kubernetes ? [`- **Original:** ${kubernetes} on etcd ${machine.etcd}.`] : []),
    ...planes.map((one) => `- **Faults, ${one.plane}:** ${faultsOf(one)}.`),
  ];
  const names = planes.map(({ plane }) => plane);
  const times = record.phases.map(({ name }, at) => [
    name,
    ...PHASE_CELLS.map((cell) => planes.map(({ phases }) => cell(phases[at])).join(" / ")),
  ]);
  const counts = MEASURES.filter(([measure]) => !DETAILS.has(measure)).map(([measure, title]) => [
    title,
    ...UNITS.map(([unit]) => planes.map((one) => totalOf(one, unit, measure)).join(" / ")),
  ]);
  const titles = [
    "seconds:",
    "write p99, ms:",
    "CPU seconds:",
    "those of the nodes:",
    "memory, MB:",
  ];
  return [
    facts.join("\n"),
    table([names.join(" / "), ...titles], times),
    table([names.join(" / "), ...UNITS.map(([, title]) => `${title}:`)], counts),
  ].join("\n\n");
}

/** Each unit's counts by component and by kind of request. @param {ScaleRecord} record */
export function countsOf(record) {
  const planes = [record, ...record.beside];
  const tables = UNITS.map(([unit, name]) => {
    const rows = MEASURES.flatMap(([measure, title]) => {
      const columns = planes.map((one) => valuesOf(one, unit, measure));
      const keys = new Set(columns.flatMap((values) => Object.keys(values ?? {})));
      return [...keys]
        .filter((key) => columns.some((values) => Math.abs(values?.[key] ?? 0) >= SHOWN_MIN))
        .map((key) => [title, key, ...columns.map((values) => short(values?.[key]))]);
    });
    return table([name, "of", ...planes.map(({ plane }) => `${plane}:`)], rows);
  });
  return tables.join("\n\n");
}

/** @type {((phase: PlaneRecord["phases"][number] | undefined) => string)[]} */
const PHASE_CELLS = [
  (phase) => short(phase?.seconds),
  (phase) => short(phase?.writes?.p99Ms),
  (phase) => short(sumWithoutNodes(phase?.cpuSeconds)),
  (phase) => short(phase?.cpuSeconds[NODES]),
  (phase) => short(sumWithoutNodes(phase?.peakMB)),
];

/**
 * Undefined for the server's counts of a build that does not count the requests of its components.
 * @param {PlaneRecord} plane @param {keyof PlaneRecord["units"]} unit @param {string} measure
 */
function valuesOf({ units }, unit, measure) {
  const isUncounted = Object.keys(units[unit]["watchEvents"] ?? {}).length === 0;
  return isUncounted && ["requestKinds", "watchEvents"].includes(measure)
    ? undefined
    : units[unit][measure];
}

/** @param {PlaneRecord} plane @param {keyof PlaneRecord["units"]} unit @param {string} measure */
function totalOf(plane, unit, measure) {
  const values = valuesOf(plane, unit, measure);
  return short(
    OF_PROCESSES.has(measure) ? sumWithoutNodes(values) : values && sumOf(Object.values(values)),
  );
}

/** @param {Record<string, number>} [byProcess] */
function sumWithoutNodes(byProcess = {}) {
  return sumOf(Object.values(byProcess)) - (byProcess[NODES] ?? 0);
}

/** @param {ScaleRecord} record */
function runFacts({ machine, size }) {
  return [
    `- **Run:** on ${machine.cores} cores, with Node ${machine.node}.`,
    `- **Size:** ${whole(size.nodes)} nodes, and ${whole(size.pods)} pods of ${whole(size.deployments)} deployments, with ${whole(size.services)} services in ${size.namespaces} namespaces. The update replaces ${whole(size.updatedPods)} pods.`,
  ];
}

/** @param {PlaneRecord} plane */
function faultsOf({ phases, unreadyNodes, restarts, lostLeases }) {
  const failed = sumOf(phases.map(({ writes }) => writes?.failed ?? 0));
  return `${unreadyNodes} nodes marked not ready, ${failed} failed writes, ${restarts} restarted processes, ${lostLeases} lost leases`;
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

/** Three digits, or more before the point. @param {number | undefined} value */
function short(value) {
  if (value === undefined || Number.isNaN(value)) return "–";
  const size = Math.abs(value);
  return size >= 100 ? whole(value) : String(Number(value.toFixed(size >= 10 ? 1 : 2)));
}
