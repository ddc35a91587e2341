// @ts-check
/** The figures of the size benchmark as a table, with one column per product. */
import { median } from "../shared/statistics.mjs";
import { alignColumns } from "../store/report.mjs";
import { formatShortNumber } from "../store/run-suites.mjs";

/** @typedef {import("./sized-member.mjs").SizedMember} SizedMember */
/** @typedef {"large" | "small" | "empty"} Size */
/**
 * @typedef {object} Result the figures of one product
 * @property {string} kind
 * @property {Awaited<ReturnType<SizedMember["fill"]>>} fill
 * @property {{ afterFill: number, atEnd: number }} diskMiB
 * @property {Record<Size, Awaited<ReturnType<SizedMember["restartTwice"]>>[]>} starts
 * @property {Awaited<ReturnType<SizedMember["runLoad"]>>} load
 */
/** @typedef {[title: string, unit: string, figure: (result: Result) => number]} Row */

/** @type {readonly Row[]} */
const ROWS = [
  ["fill", "keys/s", ({ fill }) => fill.keysPerSecond],
  ["  peak resident memory", "MiB", ({ fill }) => fill.peak.residentMiB],
  ["data folder after the fill", "MiB", ({ diskMiB }) => diskMiB.afterFill],
  ["data folder at the end", "MiB", ({ diskMiB }) => diskMiB.atEnd],
  ...startRows("afterStop", "a clean stop"),
  ...startRows("afterKill", "kill -9"),
  ["resident memory after a start", "MiB", ({ load }) => load.afterStart.residentMiB],
  ["peak resident memory under load", "MiB", ({ load }) => load.peak.residentMiB],
  ["  peak of its anonymous part", "MiB", ({ load }) => load.peak.anonymousMiB],
  ["p99 of cached gets on the idle member", "ms", ({ load }) => load.alone.idleP99Ms],
  ...singleLoadRows("gets", "random gets alone"),
  ...costRows("gets", "get"),
  ["paged lists alone", "keys/s", ({ load }) => load.alone.lists?.keysPerSecond],
  ...costRows("lists", "key"),
  ...singleLoadRows("puts", "overwrites alone"),
  ...loadRows("gets", "mixed: random gets"),
  ...loadRows("puts", "mixed: overwrites"),
  ...loadRows("lists", "mixed: paged lists of 2,000 keys"),
  ["compaction under load", "ms", ({ load }) => load.compaction.ms],
  ["  overwrites of this load before it", "", ({ load }) => load.compaction.overwrites],
];

/** @param {readonly Result[]} results */
export function reportText(results) {
  const rows = ROWS.filter(([, , figure]) => results.some(figure)).map(([title, unit, figure]) => [
    title,
    ...results.map((result) => formatShortNumber(figure(result))),
    unit,
  ]);
  return alignColumns([["", ...results.map(({ kind }) => kind), ""], ...rows]).join("\n");
}

/** @param {"afterStop" | "afterKill"} when @param {string} title @returns {Row[]} */
function startRows(when, title) {
  /** @type {(result: Result, size: Size, figure?: "ms" | "cpuMs") => number} */
  const of = ({ starts }, size, figure = "ms") =>
    median(starts[size].map((round) => round[when][figure]));
  return [
    [`first answer after ${title}`, "ms", (result) => of(result, "large")],
    ["  CPU time", "ms", (result) => of(result, "large", "cpuMs")],
    ["  a member with 1,000 keys", "ms", (result) => of(result, "small")],
    ["  an empty member", "ms", (result) => of(result, "empty")],
    ["  ratio to the empty member", "×", (result) => of(result, "large") / of(result, "empty")],
  ];
}

/** @param {"gets" | "puts"} kind @param {string} title @returns {Row[]} */
function singleLoadRows(kind, title) {
  return [
    [title, "/s", ({ load }) => load.alone[kind].perSecond],
    ["  p99", "ms", ({ load }) => load.alone[kind].p99Ms],
    ["  CPU time of the busiest thread", "µs", ({ load }) => load.alone[kind].threadMicros],
    ["  p99 of cached gets meanwhile", "ms", ({ load }) => load.alone[kind].cachedP99Ms],
  ];
}

/** @param {"gets" | "lists"} kind @param {string} unit @returns {Row[]} */
function costRows(kind, unit) {
  return [
    [`  CPU time of all threads per ${unit}`, "µs", ({ load }) => load.alone[kind].cpuMicros],
    [`  read by system calls per ${unit}`, "bytes", ({ load }) => load.alone[kind].readBytes],
    [`  read from the disk per ${unit}`, "bytes", ({ load }) => load.alone[kind].diskBytes],
  ];
}

/** @param {"gets" | "puts" | "lists"} kind @param {string} title @returns {Row[]} */
function loadRows(kind, title) {
  return [
    [title, "/s", ({ load }) => load[kind].perSecond],
    ["  p99", "ms", ({ load }) => load[kind].p99Ms],
    ["  slowest", "ms", ({ load }) => load[kind].maxMs],
  ];
}
