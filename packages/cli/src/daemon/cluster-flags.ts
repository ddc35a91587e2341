/**
 * The flags that a cluster runs with. If a command finds its cluster already running, it cannot
 * change these flags. Instead, it says which of its own flags have no effect.
 */
import type { ClusterFlags } from "@sagong/orchestrator/parts";
import type { Command } from "commander";

type FlagValue = string | number | boolean | readonly string[];

/** Flags that affect only the command, not the cluster. */
const OF_COMMAND = ["--data-dir", "--detach"];

/** The command's flags and defaults. With `isGiven`, only the flags of the command line. */
export function clusterFlags(program: Command, isGiven = false): ClusterFlags {
  const options = program.options.filter(
    (option) =>
      !OF_COMMAND.includes(option.long ?? "") &&
      (!isGiven || program.getOptionValueSource(option.attributeName()) === "cli"),
  );
  const values = program.opts<Readonly<Record<string, FlagValue | undefined>>>();
  return Object.fromEntries(
    options.flatMap((option) => {
      const value = values[option.attributeName()];
      return value === undefined ? [] : [[option.long ?? "", String(value)]];
    }),
  );
}
