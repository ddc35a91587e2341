import { expect, it } from "vitest";
import { summaryChartSvg } from "./summary-chart.mjs";

it("summaryChartSvg() shows a minor load only when Sagong loses it", () => {
  /** @type {any} */
  const store = { machine: { etcd: "3.7.1", cores: 2, cpu: "", node: "", date: "" } };
  /** @type {any} */
  const api = { peer: "kube-apiserver", rows: [], pods: 1, memoryMiB: { ratio: 1 } };
  const rows = [0.9, 1.1].map((etcd) => ({
    load: "minor",
    members: 3,
    title: `minor ${etcd}`,
    ratios: { etcd },
  }));
  expect(summaryChartSvg({ ...store, rows }, api, undefined).match(/minor [\d.]+/g)).toEqual([
    "minor 0.9",
  ]);
});
