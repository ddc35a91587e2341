/** `sagong dev down`: stops an app and removes its containers. */
import { down, findRecord } from "@sagong/apps/dev";
import { EXIT_OK, type Io } from "@sagong/base/terminal";
import { createProgram } from "../../command-line.ts";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.ts";

interface Flags extends ProjectFlags {
  readonly volumes: boolean;
}

export function downVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong dev down", io)
    .description(
      "Stop the app, and remove its containers and anonymous volumes. Also stops a cluster that sagong dev has started, if no other project runs in it.",
    )
    .option("-v, --volumes", "also delete the app's named volumes, except external ones", false)
    .option("--remove-orphans", "has no effect: all containers of the app are removed");
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const choice = projectChoice(flags);
    const record = await findRecord(choice, io);
    if (record) await down(choice, { ...flags, namespace: record.namespace }, context);
    else context.progress.say(`The app has not run in ${choice.dataDir}.`);
    return EXIT_OK;
  });
}
