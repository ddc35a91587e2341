// @ts-check
/** The chart of a store benchmark. */
import { machineLine, ratioChartSvg } from "../shared/ratio-chart.mjs";

/**
 * Shows each load's first figure and the figures with a goal. The report has all of them.
 * @param {readonly import("./summary.mjs").Row[]} rows
 * @param {import("../shared/machine.mjs").Machine} machine
 */
export function chartSvg(rows, machine) {
  const shown = rows.filter(
    ({ ratios, isFirst, goal }) =>
      (ratios["etcd"] ?? Number.NaN) > 0 && (isFirst || goal !== undefined),
  );
  const sizes = [...new Set(shown.map(({ members }) => members))].toSorted((a, b) => b - a);
  return ratioChartSvg({
    title: `Sagong's store beside etcd ${machine.etcd}`,
    groups: sizes.map((size) => ({
      title: size === 1 ? "One member" : `${size} members`,
      bars: shown
        .filter(({ members }) => members === size)
        .map(({ title, ratios, goal, isReached }) => ({
          title,
          ratio: ratios["etcd"] ?? 1,
          goal,
          isReached,
        })),
    })),
    footer: `${machineLine(machine)} · the violet mark is the goal · npm run bench -- store`,
  });
}
