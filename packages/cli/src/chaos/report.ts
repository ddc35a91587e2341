/** The result of `sagong chaos`: its JSON document, and the text and the page that follow from it. Pure. */
import {
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  EXIT_OK,
  EXIT_PROBLEM,
  type Style,
} from "@sagong/base/terminal";
import {
  type CheckName,
  countForeignWrites,
  type Findings,
  findingsOf,
  type LeaderFault,
  type LeaderFaultKind,
  type LeaderRun,
  type RecordedRun,
} from "@sagong/robustness/chaos";

export interface ChaosSettings {
  readonly seed: number;
  readonly durationMs: number;
  /** Undefined for Sagong. */
  readonly program: string | undefined;
  /** Empty if the user gave none. */
  readonly command: readonly string[];
  readonly timeline: string;
}

export interface ChaosOutcome {
  readonly run: LeaderRun;
  /** Crashes of members, and faults that could not strike. */
  readonly errors: readonly string[];
  /** Undefined if there was no command, or if it had to be stopped. */
  readonly commandExitCode: number | undefined;
  readonly isInterrupted: boolean;
}

export interface ChaosReport extends Findings {
  readonly verdict: "passed" | "violated" | "interrupted" | "command-failed" | "inconclusive";
  readonly seed: number;
  readonly program: string;
  readonly durationMs: number;
  readonly faults: readonly LeaderFault[];
  readonly command?: {
    readonly words: readonly string[];
    readonly exitCode: number | undefined;
    /** Number of revisions that the command made while the faults ran. */
    readonly writes: number;
  };
  readonly timeline: string;
}

export const FAULT_WORDS: Readonly<Record<LeaderFaultKind, { action: string; state: string }>> = {
  kill: { action: "kill the leader", state: "killed" },
  pause: { action: "pause the leader", state: "paused" },
  isolate: { action: "cut off the leader", state: "cut off" },
};

const CHECK_WORDS: readonly (readonly [CheckName, passed: string, failed: string, unit: string])[] =
  [
    ["writes", "No write was lost", "A write was lost", "acknowledged writes"],
    [
      "linearizability",
      "All answers were linearizable",
      "An answer was not linearizable",
      "operations",
    ],
    ["watches", "Watches delivered every event", "A watch was wrong", "events"],
  ];
const TITLE_COLUMNS = 37;
const VIOLATIONS_SHOWN_MAX = 2;

export function createReport(settings: ChaosSettings, outcome: ChaosOutcome): ChaosReport {
  const { run, commandExitCode: exitCode } = outcome;
  const { seed, command: words, timeline } = settings;
  const { checks, doubts: runDoubts } = findingsOf(run);
  const doubts = [...outcome.errors, ...runDoubts];
  const verdictOf = (): ChaosReport["verdict"] => {
    if (Object.values(checks).some(({ violationCount }) => violationCount > 0)) return "violated";
    if (outcome.isInterrupted) return "interrupted";
    if (exitCode !== undefined && exitCode !== 0) return "command-failed";
    return doubts.length > 0 ? "inconclusive" : "passed";
  };
  return {
    verdict: verdictOf(),
    seed,
    program: programName(settings),
    durationMs: Math.round(run.durationMs),
    checks,
    doubts,
    faults: run.faults,
    ...(words.length > 0 && {
      command: { words, exitCode, writes: countForeignWrites(run.history) },
    }),
    timeline,
  };
}

export function exitCodeOf({ verdict, command }: ChaosReport): number {
  return {
    passed: EXIT_OK,
    violated: EXIT_PROBLEM,
    interrupted: EXIT_INTERRUPTED,
    "command-failed": command?.exitCode ?? EXIT_FAILURE,
    inconclusive: EXIT_FAILURE,
  }[verdict];
}

/** `timeline` is the file's name as the user gave it. */
export function reportText(report: ChaosReport, timeline: string, style: Style): string {
  const { verdict, doubts, seed } = report;
  const look = { passed: style.good, violated: style.bad, "command-failed": style.bad };
  const paint = Object.hasOwn(look, verdict) ? look[verdict as keyof typeof look] : style.warn;
  const lines = [
    "",
    ...CHECK_WORDS.flatMap((words) => checkLines(report, words, style)),
    ...commandLines(report, style),
    ...doubts.map((doubt) => `${style.warn("!")} ${doubt}`),
    "",
    `${style.strong(paint(`${verdictWord(report)}:`))} ${faultsText(report)}`,
    `Seed ${seed}. Timeline: ${style.command(timeline)}`,
  ];
  return `${lines.join("\n")}\n`;
}

export function recordedRun(report: ChaosReport, run: LeaderRun): RecordedRun {
  const { checks, doubts, command } = report;
  return {
    ...run,
    title: `${verdictWord(report)}: ${faultsText(report)}`,
    violations: Object.values(checks).flatMap(({ violations }) => violations),
    facts: [
      ["program", report.program],
      ["seed", String(report.seed)],
      ...CHECK_WORDS.map(([name, , , unit]) => [unit, countText(checks[name].checked)] as const),
      ...(command
        ? [["exit code of the command", String(command.exitCode ?? "none")] as const]
        : []),
      ...doubts.map((doubt) => ["doubt", doubt] as const),
    ],
  };
}

export function programName({ program }: ChaosSettings): string {
  return program ?? "Sagong";
}

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

function checkLines(
  { checks, doubts, verdict }: ChaosReport,
  [name, passed, failed, unit]: (typeof CHECK_WORDS)[number],
  { good, bad, dim }: Style,
): readonly string[] {
  const { checked, violationCount, violations } = checks[name];
  const amount = `${countText(checked)} ${unit}`;
  if (violationCount === 0) {
    const isComplete = doubts.length === 0 && verdict !== "interrupted";
    const title = isComplete ? passed : `${passed} so far`;
    return [`${isComplete ? good("✓") : dim("-")} ${title.padEnd(TITLE_COLUMNS)}${dim(amount)}`];
  }
  const found = `${countText(violationCount)} ${violationCount === 1 ? "violation" : "violations"}`;
  return [
    bad(`✗ ${failed.padEnd(TITLE_COLUMNS)}`) + dim(`${found} in ${amount}`),
    ...violations
      .slice(0, VIOLATIONS_SHOWN_MAX)
      .map(({ atMs = 0, text }) => `  ${dim(`at ${secondsText(atMs)}`)}  ${text}`),
  ];
}

function commandLines(
  { command }: ChaosReport,
  { good, bad, warn, dim }: Style,
): readonly string[] {
  if (!command) return [];
  const { exitCode, writes } = command;
  const amount = dim(`${countText(writes)} ${writes === 1 ? "write" : "writes"} of its own`);
  const line = (mark: string, title: string): string =>
    `${mark} ${title.padEnd(TITLE_COLUMNS)}${amount}`;
  if (exitCode === undefined) return [line(dim("-"), "The command was stopped")];
  if (exitCode !== 0) return [line(bad("✗"), `The command exited with ${exitCode}`)];
  const unused = `${warn("!")} The command wrote nothing. Does it connect to ETCDCTL_ENDPOINTS?`;
  return [line(good("✓"), "The command succeeded"), ...(writes === 0 ? [unused] : [])];
}

function verdictWord({ verdict }: ChaosReport): string {
  return {
    passed: "Passed",
    violated: "Violated",
    interrupted: "Interrupted",
    "command-failed": "The command failed",
    inconclusive: "Inconclusive",
  }[verdict];
}

function faultsText({ faults, durationMs }: ChaosReport): string {
  const count = `${faults.length} leader ${faults.length === 1 ? "fault" : "faults"}`;
  const outages = faults.flatMap(({ outageMs }) => outageMs ?? []);
  const longest = outages.length > 0 ? `, longest outage ${secondsText(Math.max(...outages))}` : "";
  return `${count} in ${secondsText(durationMs)}${longest}`;
}

function countText(count: number): string {
  return count.toLocaleString("en-US");
}
