import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { root } from "../../lib/prepare.mjs";
import { findAttempt } from "../../verify/release/record.mjs";
import { summaryChartSvg } from "./summary-chart.mjs";

it("summaryChartSvg() shows a minor load only when Sagong loses it", () => {
  const record = JSON.parse(readFileSync(`${root}docs/release-record.json`, "utf8"));
  const store = findAttempt(record, "bench-store")?.figures;
  const api = findAttempt(record, "bench-api")?.figures;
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
