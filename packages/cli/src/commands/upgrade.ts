/** `sagong upgrade`: restarts the control plane's machines with the installed program, one after another. */
import type { Io } from "@sagong/base/terminal";
import { upgradeMachines } from "@sagong/orchestrator/parts";
import { runAdminCommand } from "../cluster/run-admin-command.js";
import { createProgram, parseArguments } from "../command-line.js";

const ABOUT = `
Install the new version on each machine first. This command then restarts the components of each control plane
machine, the store's leader last. Pods keep running. It waits until all components are healthy before it goes on
with the next machine, and stops at the first error. The supervising processes (sagong init, sagong join) keep
the old version until you restart them, and so do machines that only run pods.

Examples:
  npm install --global sagong && sagong upgrade
  sh install.sh && sagong upgrade                   with the archive that has Node inside`;

export async function upgradeCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong upgrade", io)
    .description("Restart the components of all control plane machines, one machine after another.")
    .option("--data-dir <folder>", "data folder of this machine's control plane", "./.sagong")
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { dataDir } = program.opts<{ readonly dataDir: string }>();
  return runAdminCommand({ command: "upgrade", dataDir, run: upgradeMachines }, io);
}
