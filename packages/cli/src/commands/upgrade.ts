/** `sagong upgrade`: restarts the control plane's machines with the installed program, one after another. */
import { realClock } from "@sagong/base/real";
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { type Protection, upgradeMachines } from "@sagong/orchestrator/parts";
import { upgradeService } from "@sagong/orchestrator/service";
import { Option } from "commander";
import { runAdminCommand } from "../cluster/run-admin-command.ts";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import { createProgram, parseArguments } from "../command-line.ts";
import { addProtectionFlags } from "../daemon/protection-flags.ts";

interface Flags extends Protection {
  readonly dataDir: string;
  readonly service?: true;
}

const ABOUT = `
Install the new version on each machine first. This command then restarts the components of each control plane
machine, the store's leader last. Pods keep running. It waits until all components are healthy before it goes on
with the next machine, and stops at the first error. The supervising processes (sagong init, sagong join) keep
the old version until you restart them, and so do machines that only run pods.
To upgrade a cluster of sagong start, stop it and start it again.

Examples:
  npm install --global ./sagong-VERSION.tgz && sagong upgrade
  sh install.sh && sagong upgrade
      with the archive that has Node inside
  sagong upgrade --service --firewall --encrypt
      on each machine, one after another`;

export async function upgradeCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong upgrade", io)
    .description("Restart the components of all control plane machines, one machine after another.")
    .option("--data-dir <folder>", "data folder of this machine's control plane", "./.sagong")
    .addOption(
      new Option(
        "--service",
        "instead, update this machine's systemd unit and restart its whole service; pods keep running",
      ).conflicts("dataDir"),
    );
  addProtectionFlags(program).addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { dataDir, service, ...protection } = program.opts<Flags>();
  if (service) {
    const say = (sentence: string): void => io.out(`${sentence}\n`);
    return runForegroundCommand({ command: "upgrade", dataDir: "/etc" }, io, () =>
      upgradeService(io.program.at(-1) ?? "", protection, {
        clock: realClock(),
        signal: io.signal,
        say,
      }),
    );
  }
  if (Object.keys(protection).length > 0) {
    printError(io, "sagong upgrade: --firewall and --encrypt: expected --service as well");
    return EXIT_USAGE;
  }
  return runAdminCommand({ command: "upgrade", dataDir, run: upgradeMachines }, io);
}
