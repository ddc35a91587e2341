// @ts-check
/** Turns the figures of a release's steps into text and tables. Pure. */
import { cellsOf, COLUMNS, failuresOf } from "../../bench/limits/result-table.mjs";
import { median } from "../../bench/shared/statistics.mjs";
import { table } from "../../generate/docs/markdown.mjs";

/** @typedef {import("../../bench/store/report.mjs").Record} StoreRecord */
/** @typedef {import("../../bench/api/beside-kube-apiserver.mjs").ApiRecord} ApiRecord */
/** @typedef {ReturnType<typeof import("../conformance/report.mjs").summarizeRows>} Suite */

/** @param {Suite} conformance @param {Suite} wide */
export function suitesTable(conformance, wide) {
  const rows = Object.entries({ conformance, wide }).map(([name, { counts }]) => [
    name,
    ...Object.values(counts).map(String),
  ]);
  const reasons = [...conformance.failures, ...wide.failures].map(({ name, verdict, reason }) =>
    verdict === "explained" ? reason : `${verdict}: ${codeSpan(name)}`,
  );
  const failures = [...new Set(reasons)].map((reason) => [
    `${reasons.filter((one) => one === reason).length}`,
    reason,
  ]);
  return [
    table(["suite", ...Object.keys(wide.counts).map((verdict) => `${verdict}:`)], rows),
    ...(failures.length > 0 ? [table(["tests:", "reason for the failure"], failures)] : []),
  ].join("\n\n");
}

/** @param {Suite} suite */
export function passedShare({ counts: { passed, missing }, failures }) {
  return `${passed} of ${passed + missing + failures.length}`;
}

/** The steps of the deploy journey whose figures the docs show. @type {Readonly<Record<string, string>>} */
const DEPLOY_TITLES = {
  "first-release": "First release",
  "one-line": "A changed line",
  "service-restarts": "The service restarts on the servers a, b and c",
  "switched-off-server": "A server is switched off",
  "destroyed-database": "The database's server is destroyed",
  "replaced-server": "That server is replaced",
};

/** @param {readonly { name: string, hasPassed: boolean, text: string }[]} steps */
export function deploySummary(steps) {
  const lines = steps.flatMap(({ name, hasPassed, text }) => {
    if (!hasPassed) return `- **${name} failed:** ${codeSpan(text.replace(/\n.*/s, ""))}`;
    const title = DEPLOY_TITLES[name];
    return title === undefined ? [] : `- **${title}:** ${text.replaceAll(/\s+/g, " ")}.`;
  });
  const passed = steps.filter(({ hasPassed }) => hasPassed).length;
  return `${passed} of ${steps.length} steps passed.\n\n${lines.join("\n")}`;
}

/** @param {readonly { name: string, readyMs: number, runningMs: number, memoryMiB: number }[]} clusters */
export function startTable(clusters) {
  const cells = clusters.map(({ name, readyMs, runningMs, memoryMiB }) => [
    codeSpan(name),
    ...[readyMs, runningMs].map((ms) => `${(ms / 1000).toFixed(1)} s`),
    `${memoryMiB.toFixed(0)} MiB`,
  ]);
  return table(["cluster", "ready:", "first pod runs:", "memory, with one pod:"], cells);
}

/** @param {{ speed: Record<string, { sagong: number, etcd3: number }>, recoveryMs: Record<string, Record<string, number>> }} record */
export function clientTables({ speed, recoveryMs }) {
  const rates = Object.entries(speed).map(([load, { sagong, etcd3 }]) => [
    load,
    ...[sagong, etcd3, sagong / etcd3].map((figure) => formatRounded(figure)),
  ]);
  const times = Object.entries(recoveryMs).map(([fault, parts]) => [
    fault,
    ...Object.values(parts).map((ms) => `${(ms / 1000).toFixed(1)} s`),
  ]);
  return [
    table(["load", "`sagong/client`:", "`etcd3`:", "ratio:"], rates),
    table(["fault", "watch:", "mirror:", "lock waiter:", "writes:"], times),
  ].join("\n\n");
}

/** @param {{ cpuSeconds: Record<string, number> }} record */
export function answersTable({ cpuSeconds }) {
  const cells = Object.entries(cpuSeconds).map(([command, seconds]) => [
    codeSpan(command),
    `${seconds.toFixed(1)} s`,
  ]);
  return table(["command", "CPU time:"], cells);
}

/** @param {ApiRecord} record */
export function apiRun({ machine, peer, rounds, pods, rows, memoryMiB }) {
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
    `On Node ${machine.node}, beside **${peer}**. The figures are medians of ${rounds} rounds.`,
    table(["Sagong / kube-apiserver", ...head], cells),
    `With ${formatRounded(pods)} pods, all processes of Sagong need ${formatRounded(memoryMiB.sagong)} MiB, and those of the originals ${formatRounded(memoryMiB.peer)} MiB.`,
  ].join("\n\n");
}

/** @param {StoreRecord} record */
export function storeRun({ machine, options }) {
  return [
    `- **Run:** beside **etcd ${machine.etcd}**, on ${machine.date}.`,
    `- **Machine:** ${machineText(machine)}. A write with sync takes ${machine.diskSyncMs.toFixed(2)} ms.`,
    `- **Load:** ${options.rounds} rounds of ${options.seconds} s after a warm-up of ${options.warmUp ?? options.seconds} s, with values of ${options.valueBytes} bytes and fsync on. The large store has ${formatRounded(options.keys)} keys.`,
  ].join("\n");
}

/** @param {StoreRecord} record @param {number} members */
export function storeTable({ rows }, members) {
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
export function toolsTable({ machine, options, rows }) {
  const cells = rows.map(({ title, members, unit, values, ratios }) => [
    title,
    `${members}`,
    unit,
    ...[values["sagong"], values["etcd"], ratios["etcd"]].map(formatRounded),
  ]);
  return [
    `On Node ${machine.node}, beside **etcd ${machine.etcd}**. The figures are medians of ${options.rounds} rounds. A ratio is the median of the rounds' ratios, so it can differ from that of the columns.`,
    table(["load", "members:", "unit", "Sagong:", "original:", "ratio:"], cells),
  ].join("\n\n");
}

/** A row's title is its condition, its load and its figure, with colons between them. @param {StoreRecord} record */
export function conditionsTables({ machine, options, rows, failures }) {
  const rates = rows.filter(({ unit }) => unit === "/s");
  const part = (/** @type {number} */ at) => [
    ...new Set(rates.map(({ title }) => title.split(": ")[at] ?? "")),
  ];
  const faultsOf = (/** @type {string} */ condition, /** @type {string} */ kind) =>
    rows
      .filter(({ title, unit }) => unit === "" && title.startsWith(`${condition}: `))
      .reduce((sum, { values }) => sum + Number(values[kind]), 0);
  const ratios = part(0).map((condition) => [
    condition,
    ...part(1).map((load) =>
      formatRounded(rates.find(({ title }) => title === `${condition}: ${load}`)?.ratios["etcd"]),
    ),
    `${faultsOf(condition, "sagong")} / ${faultsOf(condition, "etcd")}`,
  ]);
  const others = rows
    .filter(({ load }) => !rates.some((rate) => rate.load === load))
    .map(({ title, unit, values }) => [
      title,
      unit,
      formatRounded(values["sagong"]),
      formatRounded(values["etcd"]),
    ]);
  return [
    `On Node ${machine.node}, beside **etcd ${machine.etcd}**, in rounds of ${options.seconds} s. Rates are multiples of etcd's.`,
    table(
      ["condition", ...part(1).map((load) => `${load}:`), "elections and failures, Sagong / etcd:"],
      ratios,
    ),
    table(["single run", "unit", "Sagong:", "etcd:"], others),
    ...failures.map((failure) => `**Not measured:** ${codeSpan(failure)}`),
  ].join("\n\n");
}

/** @param {StoreRecord} record */
export function loadGeneratorTable({ generators }) {
  const ratioOf = (/** @type {string} */ load, /** @type {string} */ kind) =>
    formatRounded(generators.find((one) => one.load === load && one.kind === kind)?.ratio);
  const loads = [...new Set(generators.map(({ load }) => load))];
  const cells = loads.map((load) => [load, ratioOf(load, "sagong"), ratioOf(load, "etcd")]);
  return table(["load@in flight", "on Sagong:", "on etcd:"], cells);
}

/**
 * @typedef {object} SizeRecord
 * @property {StoreRecord["machine"]} machine
 * @property {{ keys: number, valueBytes: number, rounds: number, memoryMiB?: number }} options
 * @property {readonly import("../../bench/size/report.mjs").Result[]} results
 */

/** @param {SizeRecord} record */
export function sizeSummary({ options, results: [result] }) {
  if (!result) throw new Error("Cannot summarize bench-size: expected at least one result");
  const { fill, diskMiB, load, starts } = result;
  const start = (/** @type {"afterStop" | "afterKill"} */ when) =>
    `${(median(starts.large.map((round) => round[when].ms)) / 1_000).toFixed(1)} s`;
  const rate = (/** @type {"gets" | "puts" | "lists"} */ kind) =>
    `${formatRounded(load[kind].perSecond)} (p99 ${formatRounded(load[kind].p99Ms)} ms)`;
  return [
    `- **Data:** ${formatRounded(options.keys)} keys of ${options.valueBytes} bytes in ${formatRounded(diskMiB.afterFill)} MiB, written at ${formatRounded(fill.keysPerSecond)} keys per second.`,
    `- **Resident memory:** ${formatRounded(load.afterStart.residentMiB)} MiB after a start, and at most ${formatRounded(load.peak.residentMiB)} MiB under load.`,
    `- **First answer:** ${start("afterStop")} after a clean stop, and ${start("afterKill")} after \`kill -9\`.`,
    `- **Per second, alone:** gets ${formatRounded(load.alone.gets.perSecond)}, overwrites ${formatRounded(load.alone.puts.perSecond)}.`,
    `- **Per second, together:** gets ${rate("gets")}, overwrites ${rate("puts")}, lists of 2,000 keys ${rate("lists")}.`,
  ].join("\n");
}

/** @param {SizeRecord} record */
export function memoryTable({ machine, options, results }) {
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
    `On Node ${machine.node}, beside **etcd ${machine.etcd}**, with ${formatRounded(options.keys)} values of ${formatRounded(options.valueBytes)} bytes in ${formatRounded(options.memoryMiB)} MiB of memory:`,
    table(["32 in flight", ...head], cells),
  ].join("\n\n");
}

/** @param {import("../../bench/limits/result-table.mjs").LimitsRecord} record */
export function limitsResults({ machine, load, results }) {
  const head = COLUMNS.map((title, at) => (at === 0 ? title : `${title}:`));
  const stretchOf = (/** @type {(typeof results)[number]} */ { limit, past }) =>
    Math.max(limit.stretchMs, past?.stretchMs ?? 0);
  const longest = results.toSorted((a, b) => stretchOf(b) - stretchOf(a)).slice(0, 5);
  const failing = results.flatMap((one) => failuresOf(one).map((why) => `- ${one.name}: ${why}`));
  return [
    `On ${machine.date}: ${machineText(machine)}, load average ${load}. Times are in milliseconds.`,
    `These are the five of ${results.length} rows with the longest stretch:`,
    table(head, longest.map(cellsOf)),
    failing.length === 0 ? "All rows pass." : `These rows fail:\n\n${failing.join("\n")}`,
  ].join("\n\n");
}

/** @param {StoreRecord["machine"]} machine */
function machineText({ cores, cpu, kernel, node }) {
  return `${cores} cores (${cpu}), Linux ${kernel.split("-")[0]}, Node ${node}`;
}

/** Three significant digits, or the whole number if it has more. @param {number | null | undefined} value */
function formatRounded(value) {
  if (typeof value !== "number") return "";
  return value >= 100 ? Math.round(value).toLocaleString("en") : value.toPrecision(3);
}

/** @param {string} text */
function codeSpan(text) {
  return `\`${text.replaceAll("`", "'").replaceAll(/\s+/g, " ")}\``;
}
