/** `sagong doctor`: checks this machine and its cluster, or a store, and prints a fix for each finding. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { realClock } from "@sagong/base/real";
import { EXIT_FAILURE, EXIT_OK, EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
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
import {
  addConnectionFlags,
  type ConnectionOptions,
  normalizeArguments,
} from "../kv/global-flags.ts";
import { KvError } from "../kv/kv-error.ts";
import { clusterEnvironment, namesStoreOnly } from "../kv/local-cluster.ts";
import { type ReportFlags, reportFormatOption } from "../report-format.ts";

interface Flags extends RuntimeFlags, ReportFlags {
  readonly dataDir: string;
  readonly network?: NetworkKind;
  readonly portOffset?: number;
  readonly registry: readonly string[];
}

const EXAMPLES = `
The exit code is 1 if there is a problem, or if a check could not run. Warnings do not count.

The doctor checks a store if you give one of its flags. Outside the folder of a Kubernetes cluster, ETCDCTL_ENDPOINTS
is enough. The other ETCDCTL_* variables count as for sagong kv.

Examples:
  sagong doctor
      this machine, and the cluster in ./.sagong
  sagong doctor --registry registry.example.com
      ask this registry, and not Docker Hub
  sagong doctor --network host --container-runtime process
      only what host processes need
  sagong doctor --endpoints 10.0.0.1:2379
      all members of this store, which may be an etcd
  sagong doctor -o json`;

const SETUP_VARIABLES = "sagong-store/admin/env";
/** Members that are down or frozen hold up the answer for this long. */
const STORE_TIMEOUT = "3s";

export async function doctorCommand(args: readonly string[], io: Io): Promise<number> {
  try {
    const program = declareFlags(io);
    const exit = parseArguments(program, normalizeArguments(program, args, {}));
    if (exit !== undefined) return exit;
    const store = addConnectionFlags(createProgram("sagong doctor", io), STORE_TIMEOUT);
    const typed = Object.entries(program.opts()).filter(
      ([name]) => name !== "output" && program.getOptionValueSource(name) === "cli",
    );
    const ofStore = typed.filter(([name]) =>
      store.options.some((one) => one.attributeName() === name),
    );
    if (typed.length > 0 ? ofStore.length === 0 : !namesStoreOnly(io.env))
      return await examineMachine(program, io);
    store.addOption(reportFormatOption());
    const env = { ...io.env, ...clusterEnvironment(args, io.env) };
    const { examineStore } = await import("./store-doctor.ts");
    return (
      parseArguments(store, normalizeArguments(store, args, env)) ??
      (await examineStore(
        store.opts<ConnectionOptions & ReportFlags>(),
        Object.fromEntries(ofStore),
        io,
      ))
    );
  } catch (error) {
    if (!(error instanceof KvError)) throw error;
    printError(io, `sagong doctor: ${error.message}`);
    return EXIT_USAGE;
  }
}

async function examineMachine(program: Program, io: Io): Promise<number> {
  const flags = program.opts<Flags>();
  if (existsSync(SETUP_VARIABLES))
    io.err(`This checks your machine. To check the store, first type: . ${SETUP_VARIABLES}\n`);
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
  const program = addRuntimeFlags(createProgram("sagong doctor", io))
    .description(
      "Check this machine and its cluster, or a store, and show how to fix each finding.",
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
  return addConnectionFlags(program.optionsGroup("Options for a store:"), STORE_TIMEOUT);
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
