/** `sagong doctor`: checks this machine and its cluster, and prints a fix for each finding. */
import { resolve } from "node:path";
import { realClock } from "@sagong/base/real";
import { EXIT_FAILURE, EXIT_OK, type Io } from "@sagong/base/terminal";
import { DoctorChecks, readTarget } from "@sagong/doctor";
import { findingsJson, findingsText, hasPassed, summaryText } from "@sagong/insight/doctor";
import { parseEndpoint } from "@sagong/node/images";
import { NETWORK_KINDS, type NetworkKind, PORT_OFFSET_MAX } from "@sagong/orchestrator/parts";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import {
  clusterFolderOption,
  createProgram,
  parseArguments,
  parseWholeNumber,
} from "../command-line.ts";
import { toArgumentParser } from "../daemon/registry-flags.ts";
import { addRuntimeFlags, runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.ts";
import { runtimeFromFlags } from "../daemon/runtime-texts.ts";
import { type ReportFlags, reportFormatOption } from "../report-format.ts";

interface Flags extends RuntimeFlags, ReportFlags {
  readonly dataDir: string;
  readonly network?: NetworkKind;
  readonly portOffset?: number;
  readonly registry: readonly string[];
}

const EXAMPLES = `
The exit code is 1 if there is a problem, or if a check could not run. Warnings do not count.

Examples:
  sagong doctor
      this machine, and the cluster in ./.sagong
  sagong doctor --registry registry.example.com
      ask this registry, and not Docker Hub
  sagong doctor --network host --container-runtime process
      only what host processes need
  sagong doctor -o json`;

export async function doctorCommand(args: readonly string[], io: Io): Promise<number> {
  const program = declareFlags(io);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const clock = realClock();
  const known = readTarget({ ...flags, dataDir: resolve(flags.dataDir) });
  const given = runtimeChoice(flags);
  const running = known.process?.flags && runtimeFromFlags(known.process.flags);
  const isGiven =
    program.getOptionValueSource("containerRuntime") === "cli" || given.kind === "cri";
  const runtime = isGiven ? given : (running ?? given);
  const settings = given.registries ?? running?.registries ?? {};
  const examination = new DoctorChecks({ ...known, runtime }, { io, clock });
  const findings = await examination.runAllChecks({ named: flags.registry, settings });
  if (io.signal.aborted) return EXIT_FAILURE;
  if (flags.output === "json") io.out(findingsJson(findings));
  else io.out(`${findingsText(findings, io.env, io.style)}\n${summaryText(findings, io.style)}`);
  return hasPassed(findings) ? EXIT_OK : EXIT_FAILURE;
}

function declareFlags(io: Io): Program {
  return addRuntimeFlags(createProgram("sagong doctor", io))
    .description(
      "Check this machine and its cluster, and show the command that fixes each finding.",
    )
    .addOption(clusterFolderOption())
    .addOption(
      new Option(
        "--network <kind>",
        "network to check for (default: that of the cluster; pods if there is none)",
      ).choices(NETWORK_KINDS),
    )
    .option(
      "--port-offset <n>",
      "number to add to every port (default: the same as at the last start)",
      parsePortOffset,
    )
    .option(
      "--registry <host>",
      "registry to ask in place of Docker Hub; may be repeated",
      parseRegistryFlag,
      [],
    )
    .addOption(reportFormatOption())
    .addHelpText("after", EXAMPLES);
}

function parsePortOffset(text: string): number {
  const value = parseWholeNumber(text);
  if (value <= PORT_OFFSET_MAX) return value;
  throw new InvalidArgumentError(`Expected at most ${PORT_OFFSET_MAX}.`);
}

function parseRegistryFlag(text: string, all: readonly string[]): readonly string[] {
  if (toArgumentParser(parseEndpoint)(text).host === text) return [...all, text];
  throw new InvalidArgumentError(
    "Expected a host with an optional port, such as registry.example.com:5000.",
  );
}
