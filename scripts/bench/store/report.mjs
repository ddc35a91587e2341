// @ts-check
/** The record of a benchmark, as text for a terminal and as the file that `--json` writes. */
import { readFileSync } from "node:fs";
import { formatShortNumber } from "./run-suites.mjs";

/** @typedef {import("./summary.mjs").Row} Row */

/** Maximum difference between Sagong's generator and h2load at which they count as equal. */
const AGREEMENT = 0.1;

/**
 * @typedef {object} Record
 * @property {import("../shared/machine.mjs").Machine} machine
 * @property {{
 *   rounds: number, seconds: number, warmUp?: number, valueBytes: number, keys: number,
 * }} options if `warmUp` is missing, it was `seconds`
 * @property {readonly Row[]} rows
 * @property {readonly { load: string, members: number, kind: string, ratio: number }[]} generators
 * @property {readonly string[]} failures failed measurements with their reason
 * @property {readonly import("./run-suites.mjs").Result[]} runs
 */

/** Version of the record's format. Change it when the format changes. */
const FORMAT = "sagong-bench-store/1";

/** Writes the record as JSON. Unknown values (NaN) become null. @param {Record} record */
export function recordText(record) {
  return `${JSON.stringify({ format: FORMAT, ...record }, undefined, 2)}\n`;
}

/** @param {string} path @returns {Record} */
export function readRecord(path) {
  const record = JSON.parse(readFileSync(path, "utf8"), (_, value) => value ?? Number.NaN);
  if (record.format === FORMAT) return record;
  throw new Error(`Cannot read ${path}: ${record.format}, expected ${FORMAT}`);
}

/** @param {Record} record */
export function reportText({ machine, options, rows, generators, failures }) {
  const { rounds, seconds, warmUp = seconds, valueBytes } = options;
  const lines = [
    `${machine.cores} × ${machine.cpu}, Linux ${machine.kernel}, Node ${machine.node}, etcd ${machine.etcd}; ${machine.date}`,
    `medians of ${rounds} rounds of about ${seconds} s after one of ${warmUp} s; values of ${valueBytes} bytes; ratio: above 1, ours is better;`,
    "CPU: of all members for one operation; client: share of a core that h2load or our generator took;",
    "watch: unpaced, as fast as events are delivered; paced, at the highest rate that all products sustain",
    `large store: ${options.keys.toLocaleString("en")} keys of 64 bytes`,
  ];
  for (const members of new Set(rows.map((row) => row.members))) {
    lines.push("", members === 1 ? "one member" : `${members} members`);
    lines.push(...tableOf(rows.filter((row) => row.members === members)));
  }
  if (generators.length > 0) lines.push("", ...generatorLines(generators));
  for (const failure of failures) lines.push("", `not measured: ${failure}`);
  return lines.join("\n");
}

/** @param {readonly Row[]} rows */
function tableOf(rows) {
  const kinds = [...new Set(rows.flatMap(({ values }) => Object.keys(values)))];
  const others = [...new Set(rows.flatMap(({ ratios }) => Object.keys(ratios)))];
  const head = [
    "",
    ...kinds,
    "",
    ...others.map((kind) => `to ${kind}`),
    "goal",
    "p50 ms",
    "p99 ms",
    "CPU µs",
    "busiest thread",
    "client",
  ];
  const body = rows.map((row) => [
    row.title,
    ...kinds.map((kind) => formatShortNumber(row.values[kind])),
    row.unit,
    ...others.map((kind) => formatShortNumber(row.ratios[kind])),
    goalText(row),
    ...["p50Ms", "p99Ms", "cpuMicros", "threadMicros", "clientCpu"].map((key) =>
      kinds
        .map((kind) => row.details[key]?.[kind])
        .filter((value) => value !== undefined && !Number.isNaN(value))
        .map(formatShortNumber)
        .join(" / "),
    ),
  ]);
  return alignColumns([head, ...body]);
}

/** @param {Row} row */
function goalText({ goal, limit, unit, isReached }) {
  const mark = isReached === undefined ? "?" : isReached ? "✓" : "✗";
  if (limit !== undefined) return `≤ ${limit} ${unit} ${mark}`;
  return goal === undefined ? "" : `≥ ${goal} ${mark}`;
}

/**
 * Aligns the first column to the left and the others to the right.
 * @param {readonly (readonly string[])[]} rows
 */
export function alignColumns(rows) {
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((cell, i) => (i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
}

/** @param {readonly { load: string, members: number, kind: string, ratio: number }[]} generators */
function generatorLines(generators) {
  return generators.map(({ load, members, kind, ratio }) => {
    const differs = Math.abs(ratio - 1) <= AGREEMENT ? "within 10 %" : "NOT within 10 %";
    return `our generator to h2load, ${load}, ${members} × ${kind}: ${ratio.toFixed(2)} (${differs})`;
  });
}
