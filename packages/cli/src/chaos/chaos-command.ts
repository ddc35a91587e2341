/** `sagong chaos`: starts three members, strikes their leaders, and checks what clients were told. */
import { accessSync, constants, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { errorText, parseDurationMs } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import {
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  type Io,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import { renderHtml } from "@sagong/robustness/chaos";
import { type Command as Program, InvalidArgumentError } from "commander";
import { createProgram, parseArguments, parseWholeNumber } from "../command-line.ts";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { type ChaosSettings, createReport, exitCodeOf, recordedRun, reportText } from "./report.ts";
import { runChaos } from "./run-chaos.ts";

interface Flags extends ReportFlags {
  readonly duration?: number;
  readonly seed?: number;
  readonly program?: string;
  readonly html?: string;
}

const DURATION_MS = 30_000;
const DURATION_MS_MIN = 1_000;
/** The history stays in memory, and the timeline must still open. */
const DURATION_MS_MAX = 1_800_000;
const SEED_MAX = 999_999;

const EXAMPLES = `
The command finds the members in ETCDCTL_ENDPOINTS and SAGONG_ENDPOINTS. The faults end when it ends.
If --duration is over first, the command goes on with a healthy store.

Exit codes: 0 passed, 3 a guarantee was violated, 1 the run proves nothing, 130 interrupted.
If the command fails and nothing was violated, the exit code is the command's.

Examples:
  sagong chaos
  sagong chaos -- npm test
      run your tests while leaders fail
  sagong chaos --program etcd --duration 2m -o json`;

export async function chaosCommand(args: readonly string[], io: Io): Promise<number> {
  const program = declareFlags(io);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const command = program.args;
  const { seed = randomSeed() % (SEED_MAX + 1), html = `sagong-chaos-${seed}.html` } = flags;
  const settings: ChaosSettings = {
    seed,
    durationMs: flags.duration ?? (command.length > 0 ? DURATION_MS_MAX : DURATION_MS),
    program: flags.program,
    command,
    timeline: resolve(html),
  };
  const isJson = flags.output === "json";
  try {
    checkWritable(settings.timeline);
    // Standard output has only the JSON document.
    const outcome = await runChaos(settings, isJson ? { ...io, out: io.err } : io);
    const report = createReport(settings, outcome);
    if (isJson) printJson(io, report);
    else io.out(reportText(report, html, styleOf(io)));
    writeFileSync(settings.timeline, renderHtml(recordedRun(report, outcome.run)));
    return exitCodeOf(report);
  } catch (error) {
    if (io.signal.aborted) return EXIT_INTERRUPTED;
    printError(io, `sagong chaos: ${errorText(error)}`);
    return EXIT_FAILURE;
  }
}

function declareFlags(io: Io): Program {
  return createProgram("sagong chaos", io)
    .description(
      "Start three store members, and kill, pause and cut off their leaders while clients work. " +
        "Then check for lost writes, linearizability and watches.",
    )
    .usage("[options] [-- command...]")
    .argument("[command...]", "your program or test suite, to run against the members")
    .passThroughOptions()
    .option(
      "--duration <time>",
      "time for faults, from 1s to 30m (default: 30s, or as long as the command runs)",
      parseRunDuration,
    )
    .option("--seed <n>", "order of the faults and requests (default: random)", parseSeed)
    .option("--program <path>", "program of the members, such as etcd (default: sagong store)")
    .option("--html <file>", "file for the timeline (default: sagong-chaos-SEED.html)")
    .addOption(reportFormatOption())
    .addHelpText("after", EXAMPLES);
}

function parseRunDuration(text: string): number {
  const value = parseDurationMs(text) ?? 0;
  if (value >= DURATION_MS_MIN && value <= DURATION_MS_MAX) return value;
  throw new InvalidArgumentError("Expected a duration from 1s to 30m.");
}

function parseSeed(text: string): number {
  const value = parseWholeNumber(text);
  if (value <= SEED_MAX) return value;
  throw new InvalidArgumentError(`Expected at most ${SEED_MAX}.`);
}

/** Fails before the run, so that its timeline is not lost. */
function checkWritable(file: string): void {
  try {
    const existing = statSync(file, { throwIfNoEntry: false });
    if (existing?.isDirectory()) throw new Error("it is a folder");
    accessSync(existing ? file : dirname(file), constants.W_OK);
  } catch (cause) {
    const text = `Cannot write the timeline to ${file}: ${errorText(cause)}. Choose a file with --html`;
    throw new Error(text, { cause });
  }
}
