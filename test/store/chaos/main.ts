/**
 * The part of `npm run verify -- chaos` that runs inside the namespaces of `scripts/verify/chaos.mjs`. It parses the
 * flags and writes the report. Exit codes: 0 no violation, 1 violations, 2 the run could not start
 * or finish.
 */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { errorText, seededRandom } from "@sagong/base";
import { describeConditions, drawConditions, renderHtml } from "@sagong/robustness";
import { EtcdReport } from "./etcd-report.ts";
import { describeCatalogue, selectFaults } from "./faults/all-faults.ts";
import { streamProgress } from "./progress.ts";
import { historyLines, recordedRun, reportText, summaryOf } from "./report.ts";
import { type ChaosOptions, type ChaosResult, runChaos } from "./run.ts";

interface Flags {
  readonly minutes: number;
  readonly rounds: number | undefined;
  readonly members: number;
  readonly seed: number;
  readonly rate: number;
  readonly faults: ChaosOptions["faults"];
  readonly json: string | undefined;
  readonly html: string | undefined;
  readonly etcdReport: string | undefined;
  readonly keep: boolean;
  readonly untimed: boolean;
  readonly plain: boolean;
  readonly listsFaults: boolean;
}

async function main(): Promise<number> {
  const flags = readFlags();
  if (flags.listsFaults) {
    console.log(describeCatalogue());
    return 0;
  }
  const etcdReport = flags.etcdReport === undefined ? undefined : new EtcdReport(flags.etcdReport);
  const folder = mkdtempSync(join(tmpdir(), "sagong-chaos-"));
  const stopping = new AbortController();
  // Ctrl-C in a terminal reaches this process directly. When the parent exits, the IPC channel
  // closes.
  for (const signal of ["SIGINT", "SIGTERM", "disconnect"]) {
    process.on(signal, () => stopping.abort());
  }
  const startedMs = performance.now();
  const progress = streamProgress(process.stderr, () => performance.now() - startedMs);
  progress.line(`chaos: seed ${flags.seed}, ${flags.members} members, their logs in ${folder}`);
  // The faults use the two random streams before this one.
  const conditions =
    flags.plain || etcdReport ? undefined : drawConditions(seededRandom(flags.seed + 2));
  if (conditions) progress.line(describeConditions(conditions));
  const result = await runChaos({
    conditions,
    seed: flags.seed,
    memberCount: flags.members,
    durationMs: flags.minutes * 60_000,
    rounds: flags.rounds,
    faults: flags.faults,
    operationsPerSecond: flags.rate,
    isTimed: !flags.untimed,
    folder,
    keepsData: flags.keep,
    etcdReport,
    signal: stopping.signal,
    progress,
  });
  const hasFailed = result.violations.length > 0;
  const isKept = hasFailed || flags.keep;
  if (isKept) saveHistory(folder, result);
  else rmSync(folder, { recursive: true, force: true });
  console.log(reportText(result, { isColored: process.stdout.isTTY }));
  if (flags.json !== undefined) writeJson(flags.json, summaryOf(result));
  if (flags.html !== undefined) writeFileSync(flags.html, renderHtml(recordedRun(result)));
  if (stopping.signal.aborted) console.log("interrupted: this run says nothing");
  if (isKept) console.log(`history.jsonl, trace.json, run.html, members' logs and data: ${folder}`);
  etcdReport?.write(result.history);
  return hasFailed ? 1 : stopping.signal.aborted ? 2 : 0;
}

function readFlags(): Flags {
  const { values } = parseArgs({
    options: {
      minutes: { type: "string", default: "5" },
      rounds: { type: "string" },
      members: { type: "string", default: "3" },
      faults: { type: "string", default: "" },
      seed: { type: "string", default: String(Date.now() % 1_000_000) },
      rate: { type: "string", default: "150" },
      json: { type: "string" },
      html: { type: "string" },
      "etcd-report": { type: "string" },
      keep: { type: "boolean", default: false },
      untimed: { type: "boolean", default: false },
      plain: { type: "boolean", default: false },
      "list-faults": { type: "boolean", default: false },
    },
  });
  const { minutes, rounds, members, seed, rate, faults, json, html, keep, untimed } = values;
  const isCount = (value: number): boolean => Number.isSafeInteger(value) && value > 0;
  return {
    minutes: parseNumberFlag("minutes", minutes, (n) => n > 0),
    rounds: rounds === undefined ? undefined : parseNumberFlag("rounds", rounds, isCount),
    members: parseNumberFlag("members", members, (n) => n === 3 || n === 5),
    seed: parseNumberFlag("seed", seed, (n) => Number.isSafeInteger(n) && n >= 0),
    rate: parseNumberFlag("rate", rate, (n) => n > 0 && n <= 2_000),
    faults: selectFaults(faults.split(",").filter((word) => word !== "")),
    json,
    html,
    etcdReport: values["etcd-report"],
    keep,
    untimed,
    plain: values.plain,
    listsFaults: values["list-faults"],
  };
}

function parseNumberFlag(flag: string, text: string, isGood: (value: number) => boolean): number {
  const value = text === "" ? Number.NaN : Number(text);
  if (isGood(value)) return value;
  throw new Error(`Cannot use --${flag}=${text}: see npm run verify -- chaos --help`);
}

function saveHistory(folder: string, result: ChaosResult): void {
  const path = join(folder, "history.jsonl");
  writeFileSync(path, "");
  for (const lines of historyLines(result.history)) appendFileSync(path, lines);
  writeJson(join(folder, "trace.json"), result.trace);
  writeFileSync(join(folder, "run.html"), renderHtml(recordedRun(result)));
}

function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value)}\n`);
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`chaos: ${errorText(error)}`);
  if (error instanceof Error && error.cause !== undefined) console.error(error.cause);
  process.exitCode = 2;
}
// Client connections may still be open, but all output has been written.
process.exit();
