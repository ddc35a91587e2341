// @ts-check
/** The README's chart: the main loads beside the originals, and each load that Sagong loses. Pure. */
import { machineLine, ratioChartSvg } from "../../bench/shared/ratio-chart.mjs";
import { median } from "../../bench/shared/statistics.mjs";

/** @typedef {Parameters<typeof import("./figures.mjs").memoryTable>[0]} LargeStoreRecord */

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

/**
 * @param {import("../../bench/store/report.mjs").Record} store
 * @param {import("../../bench/api/beside-kube-apiserver.mjs").ApiRecord} api
 * @param {LargeStoreRecord | undefined} largeStore
 */
export function summaryChartSvg({ machine, rows }, api, largeStore) {
  const storeBars = rows.flatMap(({ load, members, isFirst, title, ratios }) => {
    const ratio = ratios["etcd"];
    if (!ratio || members !== MEMBERS) return [];
    return ratio < 1 || (isFirst && STORE_LOADS.includes(load)) ? { title, ratio } : [];
  });
  const apiBars = [
    ...api.rows.map(({ load, perSecond }) => ({ title: load, ratio: perSecond.ratio })),
    {
      title: `memory of all processes with ${api.pods.toLocaleString("en")} pods`,
      ratio: 1 / api.memoryMiB.ratio,
    },
  ];
  return ratioChartSvg({
    title: "Sagong beside the originals",
    groups: [
      { title: `Three members, beside etcd ${machine.etcd}`, bars: storeBars },
      ...(largeStore ? largeStoreGroups(largeStore) : []),
      { title: `Beside ${api.peer}`, bars: apiBars },
    ],
    footer: machineLine(machine),
  });
}

/** @param {LargeStoreRecord} record */
function largeStoreGroups({ results }) {
  const ours = results.find(({ kind }) => kind === "sagong");
  const etcd = results.find(({ kind }) => kind === "etcd");
  if (!ours || !etcd) return [];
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
  return [{ title: "One member, more data than memory (one run)", bars }];
}
