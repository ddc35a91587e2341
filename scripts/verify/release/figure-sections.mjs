// @ts-check
/** The sections and charts of the docs that show the figures of a release's steps. Pure. */
import { comparisonOf, reportOf as scaleReport } from "../../bench/scale/report.mjs";
import { chartSvg } from "../../bench/store/chart.mjs";
import * as text from "./figures.mjs";
import { STEPS } from "./steps.mjs";
import { summaryChartSvg, summaryGroups } from "./summary-chart.mjs";

/** @typedef {import("./run-step.mjs").Result["figures"]} Figures */

export const PAGES_WITH_FIGURES = [
  "README.md",
  "docs/reference/conformance.md",
  "docs/reference/performance.md",
  "docs/reference/limits.md",
];

/** The bars of the README's chart by step, so that one step can be measured again alone. */
export const SUMMARY_GROUPS = "docs/bench/summary.json";

/** This section only summarizes another, which has the commit and the commands. */
const SUMMARY = "suites-summary";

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
  "store-run": [
    ["bench-store"],
    (store) => `${text.storeRun(store)}\n\n${text.storeTable(store, 3)}`,
  ],
  tools: [["bench-tools"], text.toolsTable],
  follower: [["bench-follower"], text.toolsTable],
  conditions: [["bench-conditions"], text.conditionsTables],
  "store-load-generator": [["bench-store"], text.loadGeneratorTable],
  "api-run": [["bench-api"], text.apiRun],
  start: [["bench-start"], text.startTable],
  client: [["bench-client"], text.clientTables],
  answers: [["bench-answers"], text.answersTable],
  limits: [["bench-limits"], text.limitsResults],
  "size-summary": [["bench-size"], text.sizeSummary],
  memory: [["bench-memory"], text.memoryTable],
  plane: [["bench-plane"], comparisonOf],
  scale: [["bench-scale"], scaleReport],
};

/**
 * Returns the text of each section whose steps all have figures, with its commit and commands.
 * @param {ReadonlyMap<string, Figures>} figures by step @param {string} commit
 */
export function figureSections(figures, commit) {
  const sections = Object.entries(SECTIONS)
    .filter(([, [steps]]) => steps.every((step) => figures.has(step)))
    .map(([name, [steps, write]]) => {
      const body = write(...steps.map((step) => figures.get(step)));
      const source = `Measured on commit ${commit.slice(0, 9)} with ${steps.map(commandOf).join(" and ")}.`;
      return /** @type {const} */ ([name, name === SUMMARY ? body : `${body}\n\n${source}`]);
    });
  return Object.fromEntries(sections);
}

/**
 * Returns the text of each chart's files that the figures change, by their paths.
 * @param {ReadonlyMap<string, Figures>} figures
 * @param {import("./summary-chart.mjs").Groups} earlier the content of `SUMMARY_GROUPS`
 */
export function chartFiles(figures, earlier) {
  const store = figures.get("bench-store");
  /** @type {Map<string, string>} */
  const charts = new Map();
  if (store) charts.set("docs/bench/store.svg", chartSvg(store.rows, store.machine));
  const measured = summaryGroups(figures);
  if (Object.keys(measured).length === 0) return charts;
  const groups = { ...earlier, ...measured };
  charts.set(SUMMARY_GROUPS, `${JSON.stringify(groups, undefined, 2)}\n`);
  return charts.set("docs/bench/summary.svg", summaryChartSvg(groups));
}

/** Returns a step's command without its build and its output files. @param {string} step */
function commandOf(step) {
  const { command = "" } = STEPS.find(({ name }) => name === step) ?? {};
  return `\`${command.replaceAll(/^.* && | --(?:json|results) \S+/g, "")}\``;
}
