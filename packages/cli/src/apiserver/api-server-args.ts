/** Checks the flags that `--apiserver-arg` passes to `sagong apiserver`. */
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { createProgram, parseArguments } from "../command-line.ts";
import { addClusterFlags, type ClusterSettings, clusterSettings } from "./security-flags.ts";

/** Parses the flags into settings. If they are invalid, prints the error and returns the exit code. */
export function parseApiServerArgs(
  args: readonly string[],
  { command, io }: { readonly command: string; readonly io: Io },
): ClusterSettings | number {
  const name = `sagong ${command} --apiserver-arg`;
  const guards = addClusterFlags(createProgram(name, io));
  const mistake = parseArguments(guards, args);
  if (mistake !== undefined) return mistake;
  const settings = clusterSettings(guards);
  if (typeof settings !== "string") return settings;
  printError(io, `${name}: ${settings}`);
  return EXIT_USAGE;
}
