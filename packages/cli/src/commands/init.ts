/**
 * `sagong init`: runs the first machine of a control plane that others can join. Stays in the
 * foreground until Ctrl-C.
 */
import { resolve } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { commandContext, openMachine, restoreMachine } from "@sagong/orchestrator/parts";
import { installService } from "@sagong/orchestrator/service";
import { Option } from "commander";
import { apiServerArgOption } from "../apiserver/api-server-arg-option.ts";
import { parseApiServerArgs } from "../apiserver/api-server-args.ts";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import {
  checkMachine,
  forceNewClusterOption,
  type MachineFlags,
  machineOptions,
  parseMachineName,
  runMachine,
  saveChangedApiServerFlags,
  serviceOption,
  skipTokenPrintOption,
} from "../cluster/run-machine.ts";
import { createProgram, parseIpAddress, parseArguments } from "../command-line.ts";
import { addBackupFlags } from "../daemon/backup-flags.ts";
import { addEndpointFlags } from "../daemon/control-plane-endpoint-flags.ts";
import { identityOption } from "../identity-option.ts";
import { addForgetFlag, applyKeptFlags } from "../daemon/kept-flags.ts";
import { addProtectionFlags } from "../daemon/protection-flags.ts";
import { addPublicPortsFlags } from "../daemon/public-ports-flag.ts";
import { machineBackupOf, restoreAtOption, type RestoreFlags } from "../daemon/restore-flags.ts";
import { addNodeFlags, runtimeChoice } from "../daemon/runtime-flags.ts";

interface Flags extends MachineFlags, RestoreFlags {
  readonly advertiseAddress?: string;
  readonly dataDir: string;
  readonly service: boolean;
}

const EXAMPLES = `
Examples:
  sagong init --firewall-allow 10.0.0.0/24
      admits this network, and prints the commands for the other machines
  sagong init --advertise-address 10.0.0.1
      for a machine with several addresses
  sagong init --control-plane-endpoint api.example.com:6443
      with a load balancer
  sagong init --service
      let systemd start it with the machine
  sagong init --backup-dir /var/backups/sagong
      on another disk, twice a day
  sagong init --restore-from cluster.backup
      on a new machine
  sagong init --apiserver-arg enable-admission-plugins=AlwaysPullImages
      kept for later starts
  sagong init
      start it again with all its data`;

export async function initCommand(args: readonly string[], io: Io): Promise<number> {
  const program = addPublicPortsFlags(addNodeFlags(createProgram("sagong init", io)));
  addBackupFlags(addEndpointFlags(addProtectionFlags(program)))
    .description(
      "Start the first machine of a control plane that other machines can join (Linux, root).",
    )
    .option(
      "--advertise-address <ip>",
      "address at which other machines reach this one (default: the address of the default route)",
      parseIpAddress,
    )
    .option("--node-name <name>", "name of the machine (default: its host name)", parseMachineName)
    .option("--data-dir <folder>", "folder for all data of this machine", "./.sagong")
    .option("--single", "run everything in one process: faster, less memory", false)
    .addOption(
      new Option(
        "--restore-from <backup>",
        "begin with a backup of another control plane, which is lost or goes on without this machine: a file of `sagong backup save-cluster`, or a folder or bucket of `sagong kv backup`",
      )
        .argParser((path) => (path.includes("://") ? path : resolve(path)))
        .conflicts(["forceNewCluster", "service"]),
    )
    .addOption(restoreAtOption())
    .addOption(identityOption())
    .addOption(forceNewClusterOption())
    .addOption(apiServerArgOption())
    .addOption(skipTokenPrintOption())
    .addOption(serviceOption())
    .addHelpText("after", EXAMPLES);
  const exit =
    parseArguments(addForgetFlag(program), args) ??
    (await applyKeptFlags(program, resolve(program.opts<Flags>().dataDir), io));
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const settings = parseApiServerArgs(flags.apiserverArg ?? [], { command: "init", io });
  if (typeof settings === "number") return settings;
  const dataDir = resolve(flags.dataDir);
  const context = commandContext(io);
  const { clock, progress } = context;
  const startedMs = clock.monotonicMs();
  const start = { network: "pods", runtime: runtimeChoice(flags), members: 1 } as const;
  return runForegroundCommand({ command: "init", dataDir, start }, io, async () => {
    checkMachine(flags);
    if (flags.service)
      return io.out(
        await installService({ words: ["init", ...args, ...flags.defaults], dataDir }, io),
      );
    const options = machineOptions(dataDir, flags.advertiseAddress, flags);
    if (saveChangedApiServerFlags(options, flags, io)) return;
    const dependencies = { clock, signal: io.signal, say: progress.say };
    const backup = await machineBackupOf(flags, io);
    const machine = await (backup === undefined
      ? openMachine(options, dependencies)
      : restoreMachine(backup, options, dependencies));
    await runMachine(machine, flags, { ...context, startedMs });
  });
}
