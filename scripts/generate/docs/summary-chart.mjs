// @ts-check
/** The README's chart: the main loads of the store and the API server, beside the originals. Pure. */
import { machineLine, ratioChartSvg } from "../../bench/shared/ratio-chart.mjs";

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
 */
export function summaryChartSvg({ machine, rows }, api) {
  const storeBars = STORE_LOADS.flatMap((load) => {
    const row = rows.find((one) => one.load === load && one.members === MEMBERS && one.isFirst);
    const ratio = row?.ratios["etcd"];
    return row && ratio ? { title: row.title, ratio } : []; // The benchmark omits a load that failed.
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
      { title: `Beside ${api.peer}`, bars: apiBars },
    ],
    footer: machineLine(machine),
  });
}
