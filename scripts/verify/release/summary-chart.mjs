// @ts-check
/** The README's chart: the main loads beside the originals, and each load that Sagong loses. Pure. */
import { machineLine, ratioChartSvg } from "../../bench/shared/ratio-chart.mjs";
import { median } from "../../bench/shared/statistics.mjs";

/** @typedef {Parameters<typeof import("./figures.mjs").memoryTable>[0]} LargeStoreRecord */
/** @typedef {{ title: string, machine: string, bars: { title: string, ratio: number }[] }} Group */
/** @typedef {Readonly<Record<string, Group | undefined>>} Groups */

const MEMBERS = 3;
const STORE_LOADS = [
  "put@1",
  "put@100",
  "put@1000",
  "range linearizable@100",
  "txn@100",
  "watch 1000x10",
  "failover",
  "memory",
];

/** Small inputs of the command lines all measure the start of the program, as `kv get` does. */
const TOOL_LOADS =
  /^tools (?:cold|(?:put|range)@|stm|gateway|kv (?:get|\w+ 100000)|kubectl apply 100)/;

/** The groups in their order, by step. @type {Readonly<Record<string, (record: any) => Group | undefined>>} */
const GROUPS = {
  "bench-store": (record) =>
    storeGroup(
      "Three members",
      record,
      ({ load, members, isFirst, ratios }) =>
        members === MEMBERS &&
        (Number(ratios["etcd"]) < 1 || (isFirst && STORE_LOADS.includes(load))),
    ),
  "bench-follower": (record) => storeGroup("Distant members", record, ({ isFirst }) => isFirst),
  "bench-tools": (record) =>
    storeGroup(
      "etcd's tools and command lines",
      record,
      ({ load, ratios }) => Number(ratios["etcd"]) < 1 || TOOL_LOADS.test(load),
    ),
  "bench-memory": largeStoreGroup,
  "bench-api": apiGroup,
};

/** @param {Groups} groups */
export function summaryChartSvg(groups) {
  const shown = Object.keys(GROUPS).flatMap((step) => groups[step] ?? []);
  // A line begins with its date.
  const newest = shown
    .map(({ machine }) => machine)
    .toSorted()
    .at(-1);
  return ratioChartSvg({
    title: "Sagong beside the originals",
    groups: shown,
    footer: `Last run: ${newest}`,
  });
}

/** @param {ReadonlyMap<string, any>} figures by step @returns {Groups} */
export function summaryGroups(figures) {
  const measured = Object.entries(GROUPS).filter(([step]) => figures.has(step));
  return Object.fromEntries(measured.map(([step, groupOf]) => [step, groupOf(figures.get(step))]));
}

/**
 * @param {string} heading
 * @param {import("../../bench/store/report.mjs").Record} record
 * @param {(row: import("../../bench/store/summary.mjs").Row) => boolean} isShown
 */
function storeGroup(heading, { machine, rows }, isShown) {
  const bars = rows
    .filter(isShown)
    .flatMap(({ title, ratios: { etcd } }) => (etcd ? { title, ratio: etcd } : []));
  return { title: `${heading}, beside etcd ${machine.etcd}`, machine: machineLine(machine), bars };
}

/** @param {import("../../bench/api/beside-kube-apiserver.mjs").ApiRecord} record */
function apiGroup({ machine, peer, rows, pods, memoryMiB }) {
  const bars = [
    ...rows.map(({ load, perSecond }) => ({ title: load, ratio: perSecond.ratio })),
    {
      title: `memory of all processes with ${pods.toLocaleString("en")} pods`,
      ratio: 1 / memoryMiB.ratio,
    },
  ];
  return { title: `Beside ${peer}`, machine: machineLine(machine), bars };
}

/** @param {LargeStoreRecord} record */
function largeStoreGroup({ machine, results }) {
  const ours = results.find(({ kind }) => kind === "sagong");
  const etcd = results.find(({ kind }) => kind === "etcd");
  if (!ours || !etcd) return undefined;
  /** @type {Record<string, (result: LargeStoreRecord["results"][number]) => number>} */
  const speeds = {
    "filling the store": ({ fill }) => fill.keysPerSecond,
    "random gets": ({ load }) => load.alone.gets.perSecond,
    overwrites: ({ load }) => load.alone.puts.perSecond,
    "mixed load: random gets": ({ load }) => load.gets.perSecond,
    "mixed load: overwrites": ({ load }) => load.puts.perSecond,
    "mixed load: lists": ({ load }) => load.lists.perSecond,
    "cached get on an idle member: p99": ({ load }) => 1 / load.alone.idleP99Ms,
    "restart with all data": ({ starts }) =>
      1 / median(starts.large.map((one) => one.afterStop.ms)),
    "restart without data": ({ starts }) => 1 / median(starts.empty.map((one) => one.afterStop.ms)),
  };
  const bars = Object.entries(speeds).map(([title, of]) => ({ title, ratio: of(ours) / of(etcd) }));
  return {
    title: "One member, more data than memory (one run)",
    machine: machineLine(machine),
    bars,
  };
}
