import { expect, it } from "vitest";
import { summaryChartSvg, summaryGroups } from "./summary-chart.mjs";

it("summaryChartSvg() shows a minor load only when Sagong loses it", () => {
  /** @type {any} */
  const store = { machine: { etcd: "3.7.1", cores: 2, cpu: "", node: "", date: "" } };
  const rows = [0.9, 1.1].map((etcd) => ({
    load: "minor",
    members: 3,
    title: `minor ${etcd}`,
    ratios: { etcd },
  }));
  const groups = summaryGroups(
    new Map(["bench-store", "bench-tools"].map((step) => [step, { ...store, rows }])),
  );
  expect(summaryChartSvg(groups).match(/minor [\d.]+/g)).toEqual(["minor 0.9", "minor 0.9"]);
});
