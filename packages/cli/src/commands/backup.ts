/** `sagong backup save-cluster` saves the cluster that runs on this machine. The other actions are for volumes. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { humanBytes } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { ClusterError, readMachineRecord, saveBackup } from "@sagong/orchestrator/parts";
import { Argument } from "commander";
import { createProgram, parseArguments, runAndReportFailure } from "../command-line.ts";

const ABOUT = `
The file of save-cluster contains the store with all secrets, so only its owner can read it.
For a cluster of \`sagong init\`, it also contains the cluster's keys and settings.
It does not contain the files of volumes.

Examples:
  sagong backup save-cluster cluster.backup
  sagong start --restore-from cluster.backup
      restore a cluster of sagong start
  sagong init --restore-from cluster.backup
      restore a cluster of sagong init, on a new machine`;

const VOLUME_COMMANDS = [
  { name: "now", about: "back up the volumes of a deployed app", run: "backupNowCommand" },
  { name: "list", about: "list the backups of its volumes", run: "backupListCommand" },
  {
    name: "rehearse",
    about: "try a restore of its volumes, beside the app",
    run: "backupRehearseCommand",
  },
  { name: "restore-volumes|restore", about: "restore its volumes", run: "backupRestoreCommand" },
  {
    name: "start-empty",
    about: "give up the missing files of a volume",
    run: "backupStartEmptyCommand",
  },
] as const;

export async function backupCommand(args: readonly string[], io: Io): Promise<number> {
  const { run } = VOLUME_COMMANDS.find(({ name }) => name.split("|").includes(args[0] ?? "")) ?? {};
  if (run) return (await import("../deploy/backup-commands.ts"))[run](args.slice(1), io);
  const commands = VOLUME_COMMANDS.map(({ name, about }) => `  ${name.padEnd(25)}${about}\n`);
  const program = createProgram("sagong backup", io)
    .description("Back up the cluster that runs on this machine, or the volumes of an app.")
    .addArgument(
      new Argument("<action>", "back up the cluster; both names do the same").choices([
        "save-cluster",
        "save",
      ]),
    )
    .argument("<file>", "the new file, such as cluster.backup")
    .option("--data-dir <folder>", "data folder of the cluster", "./.sagong")
    .addHelpText("after", `\nCommands:\n${commands.join("")}${ABOUT}`);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const dataDir = resolve(program.opts<{ readonly dataDir: string }>().dataDir);
  const path = resolve(program.args[1] ?? ""); // The argument is required by its declaration.
  return runAndReportFailure(`sagong backup ${program.args[0]}`, io, async () => {
    if (existsSync(path))
      throw new ClusterError(`Cannot save to ${path}: it exists. Choose a new name, or remove it`);
    const { signal } = io;
    const sizeBytes = await saveBackup({ dataDir, path }, { clock: realClock(), signal });
    io.out(`Saved ${path} (${humanBytes(sizeBytes)})\n`);
    const files = filesNamedInArgs(readMachineRecord(dataDir)?.apiServerArgs ?? []);
    if (files.length > 0) io.err(`Keep these files as well: ${files.join(", ")}\n`);
  });
}

/** Files named in the API server's flags, such as an encryption configuration. */
function filesNamedInArgs(apiServerArgs: readonly string[]): readonly string[] {
  return apiServerArgs
    .map((arg) => arg.slice(arg.indexOf("=") + 1))
    .filter((value) => value.includes("/") && existsSync(value));
}
