/**
 * `sagong envtest`: writes two scripts that stand in for etcd and kube-apiserver, and prints the
 * variables that make envtest use them. The scripts call this command again, with `--program`.
 */
import { shellQuoted } from "@sagong/base";
import { backgroundClock } from "@sagong/base/real";
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { type Command as Program, Option } from "commander";
import { emulatedVersionOption } from "../apiserver/emulated-version-option.ts";
import {
  createProgram,
  parseArguments,
  parseWholeNumber,
  runAndReportFailure,
} from "../command-line.ts";
import { CONTROLLER_SETS, type EnvtestSettings } from "./envtest-settings.ts";

interface Flags extends EnvtestSettings {
  readonly program?: "etcd" | "kube-apiserver";
  /** Process id of the test that started the program. */
  readonly parent?: number;
}

const ABOUT = `
Examples:
  eval "$(sagong envtest)" && go test ./...
  eval "$(sagong envtest --controllers cleanup)"

It sets TEST_ASSET_ETCD and TEST_ASSET_KUBE_APISERVER. All data stays in memory. See docs/develop/envtest.md.`;

const PARENT_CHECK_MS = 250;

export async function envtestCommand(args: readonly string[], io: Io): Promise<number> {
  // The words after `--` are the flags that envtest passes to a program.
  const end = args[0]?.startsWith("--program=") ? args.indexOf("--") : -1;
  const [own, passed] = end < 0 ? [args, []] : [args.slice(0, end), args.slice(end + 1)];
  const program = declareFlags(io);
  const exit = parseArguments(program, own);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  if (program.getOptionValueSource("nodes") === "cli" && flags.controllers !== "all") {
    printError(io, "sagong envtest: --nodes: expected --controllers all beside it");
    return EXIT_USAGE;
  }
  if (flags.program === undefined)
    return runAndReportFailure("sagong envtest", io, () => printVariables(flags, io));
  const untilTestEnds = { ...io, signal: abortWithParent(io.signal, flags.parent) };
  if (flags.program === "etcd")
    return (await import("./memory-store.ts")).runEtcd(passed, untilTestEnds);
  return (await import("./run-api-server.ts")).runApiServer(passed, flags, untilTestEnds);
}

function declareFlags(io: Io): Program {
  return createProgram("sagong envtest", io)
    .description("Print the variables with which controller-runtime's envtest runs on Sagong.")
    .addOption(
      new Option(
        "--controllers <set>",
        "cleanup: garbage collection and the deletion of namespaces; all: every controller, the scheduler and simulated nodes",
      )
        .choices(CONTROLLER_SETS)
        .default("none"),
    )
    .option("--nodes <number>", "simulated nodes, with --controllers all", parseWholeNumber, 1)
    .option(
      "--real-etcd",
      "keep the data in the program etcd, for suites that use etcd directly or restart only the API server",
      false,
    )
    .addOption(emulatedVersionOption())
    .addOption(new Option("--program <name>").choices(["etcd", "kube-apiserver"]).hideHelp())
    .addOption(new Option("--parent <pid>").argParser(parseWholeNumber).hideHelp())
    .addHelpText("after", ABOUT);
}

async function printVariables(settings: EnvtestSettings, io: Io): Promise<void> {
  const { installScripts } = await import("./install-scripts.ts");
  const folder = installScripts(settings, io);
  io.out(`export TEST_ASSET_ETCD=${shellQuoted(`${folder}/etcd`)}\n`);
  io.out(`export TEST_ASSET_KUBE_APISERVER=${shellQuoted(`${folder}/kube-apiserver`)}\n`);
}

/** Returns a signal that is also aborted when the parent ends. A killed test cannot stop its programs. */
function abortWithParent(signal: AbortSignal, parent = process.ppid): AbortSignal {
  const stop = new AbortController();
  signal.addEventListener("abort", () => stop.abort());
  const check = (): void => {
    if (signal.aborted || process.ppid !== parent) stop.abort();
    else backgroundClock().schedule(PARENT_CHECK_MS, check);
  };
  check();
  return stop.signal;
}
