/**
 * The results of many runs in numbers: seeds, simulated time and its ratio to real time, checked
 * operations, faults by kind, caught mutants. `summarize()` returns plain data, which is also the
 * JSON report. `renderSummary()` returns aligned text.
 */
import type { Violation } from "../history/history.ts";
import { cleanText, fitText, textWidth } from "./clean-text.ts";

/** The result of one run. */
export interface RunResult {
  readonly seed: number | bigint | string;
  readonly violations: readonly Violation[];
  readonly simulatedMs: number;
  /** Number of clients' operations that were checked. */
  readonly operations: number;
  /** Number of times that each fault has struck, by `group/name`. */
  readonly faultsByKind: Readonly<Record<string, number>>;
  /** Number of faults during which clients had operations in progress. */
  readonly faultsMet: number;
  readonly earlyCommits: number;
  /** CPU time, measured by the run's own process. */
  readonly cpuMs: number;
}

export interface FoundMutant {
  readonly name: string;
  /** Undefined if the mutant survived. */
  readonly caughtBy: { readonly seed: string; readonly guarantee: string } | undefined;
  /** Real time until the mutant was caught or the search was given up. */
  readonly tookMs: number;
}

/** The results of many runs, as plain data for the JSON report. */
export interface Summary {
  readonly seeds: number;
  readonly simulatedHours: number;
  readonly realSeconds: number;
  /** CPU time that the runs have measured themselves. */
  readonly cpuSeconds: number;
  /** Simulated time divided by CPU time. The ratio does not depend on the number of cores. */
  readonly timesRealTime: number;
  readonly operations: number;
  readonly operationsPerCpuSecond: number;
  readonly faults: number;
  /** Number of faults during which clients had operations in progress. */
  readonly faultsMet: number;
  readonly earlyCommits: number;
  readonly faultsByKind: Readonly<Record<string, number>>;
  readonly violations: readonly FoundViolation[];
  readonly mutants: readonly FoundMutant[];
  /** Faults of the matrix that are not covered, with the reasons. */
  readonly notCovered: readonly { readonly name: string; readonly reason: string }[];
}

export interface FoundViolation {
  readonly seed: string;
  readonly guarantee: string;
  readonly text: string;
}

export interface SummaryOptions {
  /** The total duration of the runs, by a real clock. */
  readonly realMs: number;
  readonly mutants?: readonly FoundMutant[];
  readonly notCovered?: Summary["notCovered"];
}

/** Maximum number of violations that are shown. Further ones are only counted. */
const VIOLATIONS_SHOWN_MAX = 20;
const TEXT_COLUMNS = 100;

/** Reads the results only once, so that they may come from a generator and do not have to be stored. */
export function summarize(results: Iterable<RunResult>, options: SummaryOptions): Summary {
  const { realMs, mutants = [], notCovered = [] } = options;
  const faultsByKind = new Map<string, number>();
  const violations: FoundViolation[] = [];
  let [seeds, simulatedMs, operations, faults, faultsMet, cpuMs] = [0, 0, 0, 0, 0, 0];
  let earlyCommits = 0;
  for (const result of results) {
    seeds++;
    simulatedMs += result.simulatedMs;
    operations += result.operations;
    faultsMet += result.faultsMet;
    earlyCommits += result.earlyCommits;
    cpuMs += result.cpuMs;
    for (const [kind, count] of Object.entries(result.faultsByKind)) {
      faults += count;
      faultsByKind.set(kind, (faultsByKind.get(kind) ?? 0) + count);
    }
    for (const { guarantee, text } of result.violations) {
      violations.push({ seed: String(result.seed), guarantee, text });
    }
  }
  return {
    seeds,
    simulatedHours: simulatedMs / 3_600_000,
    realSeconds: realMs / 1000,
    cpuSeconds: cpuMs / 1000,
    timesRealTime: cpuMs > 0 ? simulatedMs / cpuMs : 0,
    operations,
    operationsPerCpuSecond: cpuMs > 0 ? (operations * 1000) / cpuMs : 0,
    faults,
    faultsMet,
    earlyCommits,
    faultsByKind: Object.fromEntries([...faultsByKind].toSorted(([a], [b]) => (a < b ? -1 : 1))),
    violations,
    mutants,
    notCovered,
  };
}

/** Returns lines that end with a newline. */
export function renderSummary(summary: Summary): string {
  const { mutants, violations, notCovered } = summary;
  const caught = mutants.filter(({ caughtBy }) => caughtBy !== undefined).length;
  const figures = [
    ["seeds", formatThousands(summary.seeds)],
    ["simulated", `${summary.simulatedHours.toFixed(2)} h`],
    ["real", `${summary.realSeconds.toFixed(1)} s`],
    ["of one core", `${summary.cpuSeconds.toFixed(1)} s`],
    ["× real time on one core", formatThousands(Math.round(summary.timesRealTime))],
    ["operations checked", formatThousands(summary.operations)],
    ["operations a second of a core", formatThousands(Math.round(summary.operationsPerCpuSecond))],
    ["faults", formatThousands(summary.faults)],
    ["faults that met operations", formatThousands(summary.faultsMet)],
    ["early commits of followers", formatThousands(summary.earlyCommits)],
    ["violations", formatThousands(violations.length)],
    ...(mutants.length === 0 ? [] : [["mutants caught", `${caught} of ${mutants.length}`]]),
  ];
  const kinds = Object.entries(summary.faultsByKind).map(([kind, n]) => [kind, formatThousands(n)]);
  const sections = [
    alignRows(figures, ["left", "right"]),
    formatSection("faults by kind", alignRows(kinds, ["left", "right"])),
    formatSection("mutants", alignRows(mutants.map(mutantRow), ["left", "left", "left", "right"])),
    formatSection(
      "not covered",
      alignRows(
        notCovered.map(({ name, reason }) => [name, reason]),
        ["left", "left"],
      ),
    ),
    formatSection("violations", violationLines(violations)),
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n`;
}

function mutantRow({ name, caughtBy, tookMs }: FoundMutant): string[] {
  const took = `${(tookMs / 1000).toFixed(1)} s`;
  if (caughtBy === undefined) return [name, "LIVED", "", took];
  return [name, caughtBy.guarantee, `seed ${caughtBy.seed}`, took];
}

function violationLines(violations: readonly FoundViolation[]): string[] {
  const rows = violations
    .slice(0, VIOLATIONS_SHOWN_MAX)
    .map(({ seed, guarantee, text }) => [
      `seed ${seed}`,
      guarantee,
      fitText(cleanText(text.split("\n")[0] ?? ""), TEXT_COLUMNS).trimEnd(),
    ]);
  const more = violations.length - rows.length;
  return [
    ...alignRows(rows, ["left", "left", "left"]),
    ...(more > 0 ? [`… and ${formatThousands(more)} more`] : []),
  ];
}

function formatSection(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
}

function alignRows(
  rows: readonly (readonly string[])[],
  sides: readonly ("left" | "right")[],
): string[] {
  const clean = rows.map((row) => row.map(cleanText));
  const widths = sides.map((_, i) => Math.max(0, ...clean.map((row) => textWidth(row[i] ?? ""))));
  return clean.map((row) =>
    row
      .map((cell, i) => {
        const fill = " ".repeat((widths[i] ?? 0) - textWidth(cell));
        return sides[i] === "right" ? fill + cell : cell + fill;
      })
      .join("  ")
      .trimEnd(),
  );
}

/** Formats `1234567` as `1,234,567`, the same on every machine. */
function formatThousands(value: number): string {
  return String(value).replaceAll(/\B(?=(?:\d{3})+$)/g, ",");
}
