/** `sagong rollback`: restores an earlier release as a new one. */
import { type ReleaseFlags, rollBack } from "@sagong/apps/deploy";
import type { Command } from "@sagong/base/terminal";
import { createProgram, parseWholeNumber } from "../command-line.ts";
import { addReleaseFlags } from "./release-flags.ts";
import { runWithAdvice } from "./run-with-advice.ts";

export const rollbackCommand: Command = (args, io) => {
  const program = addReleaseFlags(createProgram("sagong rollback", io))
    .description(
      "Restore the images, settings and secrets of an earlier release. No migration runs, and changes to data are not taken back.",
    )
    .argument(
      "[number]",
      "number of sagong releases (default: one release further back)",
      parseWholeNumber,
    )
    .addHelpText("after", "\nExamples:\n  sagong rollback\n  sagong rollback 12 --yes");
  return runWithAdvice({ program, args, io }, (context) => {
    const flags = program.opts<ReleaseFlags>();
    const number = program.processedArgs[0] as number | undefined; // The argument's parser returns it.
    return rollBack(number, flags, context);
  });
};
