// @ts-check
/** The sections and charts of the docs that show figures. The release record is their only source. Pure. */
import { comparisonOf, reportOf as scaleReport } from "../../bench/scale/report.mjs";
import { chartSvg } from "../../bench/store/chart.mjs";
import { findAttempt } from "../../verify/release/record.mjs";
import * as text from "./figures.mjs";
import { summaryChartSvg } from "./summary-chart.mjs";

/** @typedef {import("../../verify/release/record.mjs").ReleaseRecord} ReleaseRecord */
/** @typedef {import("../../verify/release/record.mjs").Attempt["figures"]} Figures */

/**
 * Each section has its steps, and a function of their figures.
 * @type {Readonly<Record<string, [string[], (...figures: Figures[]) => string]>>}
 */
const SECTIONS = {
  suites: [["conformance", "wide"], text.suitesTable],
  "suites-summary": [
    ["conformance", "wide"],
    (conformance, wide) =>
      `Sagong passes ${text.passedShare(conformance)} conformance tests, and ${text.passedShare(wide)} other tests that ran.`,
  ],
  deploy: [["deploy"], text.deploySummary],
  "summary-chart": [
    ["bench-store", "bench-memory", "bench-api"],
    () =>
      "![Sagong's speed as a multiple of that of etcd and kube-apiserver, by load](docs/bench/summary.svg)",
  ],
  "store-chart": [
    ["bench-store"],
    () => "![the store's speed as a multiple of etcd's, by load](../bench/store.svg)",
  ],
  "store-run": [
    ["bench-store"],
    (store) => `${text.storeRun(store)}\n\n${text.storeTable(store, 3)}`,
  ],
  conditions: [["bench-conditions"], text.conditionsTables],
  "store-load-generator": [["bench-store"], text.loadGeneratorTable],
  "api-run": [["bench-api"], text.apiRun],
  start: [["bench-start"], text.startTable],
  answers: [["bench-answers"], text.answersTable],
  limits: [["bench-limits"], text.limitsResults],
  "size-summary": [["bench-size"], text.sizeSummary],
  memory: [["bench-memory"], text.memoryTable],
  plane: [["bench-plane"], comparisonOf],
  scale: [["bench-scale"], scaleReport],
};

/** Returns the text of each section by its name. @param {ReleaseRecord | undefined} record */
export function figureSections(record) {
  const sections = Object.entries(SECTIONS).map(([name, [steps, write]]) => {
    const notes = steps.flatMap((step) => {
      const status = findAttempt(record, step)?.status ?? "did not run";
      return status === "passed" ? [] : `**Step \`${step}\` of the release record: ${status}.**`;
    });
    const figures = steps.map((step) => findAttempt(record, step)?.figures);
    const parts = figures.includes(undefined) ? notes : [...notes, write(...figures)];
    return /** @type {const} */ ([name, parts.join("\n\n")]);
  });
  return Object.fromEntries(sections);
}

/** Returns the text of each chart by its path. @param {ReleaseRecord | undefined} record */
export function chartFiles(record) {
  const store = findAttempt(record, "bench-store")?.figures;
  const api = findAttempt(record, "bench-api")?.figures;
  const largeStore = findAttempt(record, "bench-memory")?.figures;
  /** @type {Map<string, string>} */
  const charts = new Map();
  if (store) charts.set("docs/bench/store.svg", chartSvg(store.rows, store.machine));
  if (store && api) charts.set("docs/bench/summary.svg", summaryChartSvg(store, api, largeStore));
  return charts;
}
