// @ts-check
/** The sections of the docs that show the recorded runs in `docs/bench`. */
import { readFileSync } from "node:fs";
import { cellsOf, COLUMNS, failuresOf } from "../../bench/limits/result-table.mjs";
import { reportOf } from "../../bench/scale/report.mjs";
import { reportText as sizeReport } from "../../bench/size/report.mjs";
import { chartSvg } from "../../bench/store/chart.mjs";
import { readRecord } from "../../bench/store/report.mjs";
import { root } from "../../lib/prepare.mjs";
import { table } from "./markdown.mjs";
import { summaryChartSvg } from "./summary-chart.mjs";

/** @typedef {import("../../bench/store/report.mjs").Record} StoreRecord */
/** @typedef {import("../../bench/api/beside-kube-apiserver.mjs").ApiRecord} ApiRecord */

/** Returns the text of each section by its name. */
export function figureSections() {
  const store = readRecord(`${root}docs/bench/store.json`);
  const scale = reportOf(readJson("scale"));
  return {
    "api-run": apiRun(readJson("api")),
    "store-run": storeRun(store),
    "store-three-members": storeTable(store, 3),
    "store-load-generator": loadGeneratorTable(store),
    size: sizeRun(readJson("size")),
    "size-summary": sizeSummary(readJson("size")),
    memory: memoryTable(readJson("memory")),
    scale,
    "scale-summary": scale.slice(0, scale.lastIndexOf("\n\n")), // Omits the table of processes.
    limits: limitsResults(readJson("limits")),
  };
}

/** Returns the text of each chart by its path. */
export function chartFiles() {
  const store = readRecord(`${root}docs/bench/store.json`);
  return new Map([
    ["docs/bench/store.svg", chartSvg(store.rows, store.machine)],
    ["docs/bench/summary.svg", summaryChartSvg(store, readJson("api"))],
  ]);
}

/** @param {ApiRecord} record */
function apiRun({ machine, peer, rounds, pods, rows, memoryMiB }) {
  const both = (/** @type {{ sagong: number, peer: number }} */ figure) =>
    `${formatRounded(figure.sagong)} / ${formatRounded(figure.peer)}`;
  const cells = rows.map(({ load, perSecond, cpuMicros, threadMicros, clientCores }) => [
    load,
    both(perSecond),
    formatRounded(perSecond.ratio),
    both(cpuMicros),
    both(threadMicros),
    `${clientCores.sagong.toFixed(2)} / ${clientCores.peer.toFixed(2)}`,
  ]);
  const head = [
    "per second:",
    "ratio:",
    "CPU µs, all processes:",
    "busiest thread:",
    "client's cores:",
  ];
  return [
    `Commit ${machine.commit} on Node ${machine.node}, beside **${peer}**. The figures are medians of ${rounds} rounds.`,
    table(["Sagong / kube-apiserver", ...head], cells),
    `With ${formatRounded(pods)} pods, all processes of Sagong need ${formatRounded(memoryMiB.sagong)} MiB, and those of the originals ${formatRounded(memoryMiB.peer)} MiB.`,
  ].join("\n\n");
}

/** @param {StoreRecord} record */
function storeRun({ machine, options }) {
  return [
    `- **Run:** commit ${machine.commit} beside **etcd ${machine.etcd}**, on ${machine.date}.`,
    `- **Machine:** ${machineText(machine)}. A write with sync takes ${machine.diskSyncMs.toFixed(2)} ms.`,
    `- **Load:** ${options.rounds} rounds of ${options.seconds} s after a warm-up of ${options.warmUp ?? options.seconds} s, with values of ${options.valueBytes} bytes and fsync on. The large store has ${formatRounded(options.keys)} keys.`,
  ].join("\n");
}

/** @param {StoreRecord} record @param {number} members */
function storeTable({ rows }, members) {
  const cells = rows
    .filter((row) => row.members === members && row.isFirst)
    .map(({ title, unit, values, ratios, details: { cpuMicros } }) => [
      title,
      unit,
      formatRounded(values["sagong"]),
      formatRounded(values["etcd"]),
      formatRounded(ratios["etcd"]),
      cpuMicros
        ? `${formatRounded(cpuMicros["sagong"])} / ${formatRounded(cpuMicros["etcd"])}`
        : "",
    ]);
  return table(["load", "unit", "Sagong:", "etcd:", "ratio:", "CPU µs, Sagong / etcd:"], cells);
}

/** @param {StoreRecord} record */
function loadGeneratorTable({ generators }) {
  const ratioOf = (/** @type {string} */ load, /** @type {string} */ kind) =>
    formatRounded(generators.find((one) => one.load === load && one.kind === kind)?.ratio);
  const loads = [...new Set(generators.map(({ load }) => load))];
  const cells = loads.map((load) => [load, ratioOf(load, "sagong"), ratioOf(load, "etcd")]);
  return table(["load@in flight", "on Sagong:", "on etcd:"], cells);
}

/**
 * @param {{
 *   machine: StoreRecord["machine"],
 *   options: { keys: number, valueBytes: number, rounds: number, memoryMiB?: number },
 *   results: Parameters<typeof sizeReport>[0],
 * }} record
 */
function sizeRun({ machine, options, results }) {
  return [
    `Commit ${machine.commit} on ${machineText(machine)}. The member has ${formatRounded(options.keys)} keys with values of ${options.valueBytes} bytes. Starts are medians of ${options.rounds}.`,
    `\`\`\`text\n${sizeReport(results)}\n\`\`\``,
  ].join("\n\n");
}

/** @param {Parameters<typeof sizeRun>[0]} record */
function sizeSummary({ options, results: [result] }) {
  if (!result) throw new Error("Cannot summarize size.json: expected at least one result");
  const { fill, diskMiB, load } = result;
  const rate = (/** @type {"gets" | "puts" | "lists"} */ kind) =>
    `${formatRounded(load[kind].perSecond)} (p99 ${formatRounded(load[kind].p99Ms)} ms)`;
  return [
    `- **Data:** ${formatRounded(options.keys)} keys of ${options.valueBytes} bytes in ${formatRounded(diskMiB.afterFill)} MiB, written at ${formatRounded(fill.keysPerSecond)} keys per second.`,
    `- **Resident memory:** ${formatRounded(load.afterStart.residentMiB)} MiB after a start, and at most ${formatRounded(load.peak.residentMiB)} MiB under load.`,
    `- **Per second:** gets ${rate("gets")}, overwrites ${rate("puts")}, lists of 2,000 keys ${rate("lists")}.`,
  ].join("\n");
}

/** @param {Parameters<typeof sizeRun>[0]} record */
function memoryTable({ machine, options, results }) {
  const cells = results.flatMap(({ kind, load: { alone } }) =>
    Object.entries({ "random gets": alone.gets, overwrites: alone.puts }).map(([title, one]) => [
      `${title}, ${kind}`,
      ...[one.perSecond, one.p99Ms, one.threadMicros, one.cachedP99Ms, alone.idleP99Ms].map(
        formatRounded,
      ),
    ]),
  );
  const head = [
    "per second:",
    "p99, ms:",
    "busiest thread, µs:",
    "p99 of a cached get, ms:",
    "the same when idle:",
  ];
  return [
    `Commit ${machine.commit} on Node ${machine.node}, beside **etcd ${machine.etcd}**, with ${formatRounded(options.keys)} values of ${formatRounded(options.valueBytes)} bytes in ${formatRounded(options.memoryMiB)} MiB of memory:`,
    table(["32 in flight", ...head], cells),
  ].join("\n\n");
}

/** @param {import("../../bench/limits/result-table.mjs").LimitsRecord} record */
function limitsResults({ machine, load, results }) {
  const head = COLUMNS.map((title, at) => (at === 0 ? title : `${title}:`));
  const failing = results.flatMap((one) => failuresOf(one).map((why) => `- ${one.name}: ${why}`));
  return [
    `Commit ${machine.commit} on ${machine.date}: ${machineText(machine)}, load average ${load}. Times are in milliseconds.`,
    table(head, results.map(cellsOf)),
    failing.length === 0 ? "All rows pass." : `These rows fail:\n\n${failing.join("\n")}`,
  ].join("\n\n");
}

/** @param {StoreRecord["machine"]} machine */
function machineText({ cores, cpu, kernel, node }) {
  return `${cores} cores (${cpu}), Linux ${kernel.split("-")[0]}, Node ${node}`;
}

/** Three significant digits, or the whole number if it has more. @param {number | undefined} value */
function formatRounded(value) {
  if (value === undefined || Number.isNaN(value)) return "";
  return value >= 100 ? Math.round(value).toLocaleString("en") : value.toPrecision(3);
}

/** @param {string} name */
function readJson(name) {
  return JSON.parse(readFileSync(`${root}docs/bench/${name}.json`, "utf8"));
}
