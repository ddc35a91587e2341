/** `sagong backup save`: saves the control plane to which this machine belongs. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { realClock } from "@sagong/base/real";
import { recordedMachine, saveBackup } from "@sagong/orchestrator/parts";
import { Argument } from "commander";
import { createProgram, parseArguments, reportFailure } from "../command-line.js";
import { humanBytes } from "../kv/text/human-bytes.js";
import type { Io } from "../terminal.js";

const ABOUT = `
The file contains the store, the keys of the cluster and its settings. It gives full control of the cluster, so only
its owner can read it. It does not contain the files of volumes.

For a cluster of \`sagong start\`, use \`sagong kv snapshot save\`.

Examples:
  sagong backup save cluster.tar
  sagong init --restore-from cluster.tar      on a new machine`;

export async function backupCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong backup", io)
    .description("Back up the control plane of `sagong init` that runs on this machine.")
    .addArgument(new Argument("<action>", "what to do").choices(["save"]))
    .argument("<file>", "the new file, such as cluster.tar")
    .option("--data-dir <folder>", "data folder of this machine's control plane", "./.sagong")
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const dataDir = resolve(program.opts<{ readonly dataDir: string }>().dataDir);
  const path = resolve(program.args[1] ?? ""); // The argument is required by its declaration.
  return reportFailure("sagong backup save", io, async () => {
    const { signal } = io;
    const sizeBytes = await saveBackup({ dataDir, path }, { clock: realClock(), signal });
    io.out(`Saved ${path} (${humanBytes(sizeBytes)})\n`);
    const files = filesIn(recordedMachine(dataDir)?.apiServerArgs ?? []);
    if (files.length > 0) io.err(`Keep these files as well: ${files.join(", ")}\n`);
  });
}

/** Files that flags of the API server name, such as an encryption configuration. */
function filesIn(apiServerArgs: readonly string[]): readonly string[] {
  return apiServerArgs
    .map((arg) => arg.slice(arg.indexOf("=") + 1))
    .filter((value) => value.includes("/") && existsSync(value));
}
