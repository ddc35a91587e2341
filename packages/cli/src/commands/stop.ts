/** `sagong stop`: stops the cluster of a data folder, with its pods. The data stays. */
import { resolve } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { readContainerRecord } from "@sagong/orchestrator/in-container";
import { clusterProcess, commandContext, stopCluster } from "@sagong/orchestrator/parts";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import { clusterFolderOption, createProgram, parseArguments } from "../command-line.ts";

export async function stopCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong stop", io)
    .description(
      "Stop the cluster of a data folder and all its pods. The data stays: the next start continues with it.",
    )
    .addOption(clusterFolderOption())
    .addHelpText("after", "\nExamples:\n  sagong stop\n  sagong stop --data-dir /tmp/other");
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const dataDir = resolve(program.opts<{ readonly dataDir: string }>().dataDir);
  return runForegroundCommand({ command: "stop", dataDir }, io, async () => {
    if (readContainerRecord(dataDir))
      return (await import("../in-container/start-in-container.ts")).stopInContainer(dataDir, io);
    if (clusterProcess(dataDir) === undefined) {
      io.out(`No cluster runs in ${dataDir}.\n`);
      return;
    }
    const { clock, progress } = commandContext(io);
    const { signal } = io;
    await progress.step(`Stopping the cluster in ${dataDir}`, () =>
      stopCluster(dataDir, { clock, signal }),
    );
  });
}
