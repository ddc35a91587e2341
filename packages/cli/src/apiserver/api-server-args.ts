/**
 * The flag `--apiserver-arg`, for commands that run a cluster. It passes security-related flags to
 * `sagong apiserver`.
 */
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { Option } from "commander";
import { createProgram, parseArguments } from "../command-line.js";
import { addClusterFlags, type ClusterSettings, clusterSettings } from "./security-flags.js";

/** The parsed value is undefined without the flag. An empty value means "no flags". */
export function apiServerArgOption(): Option {
  return new Option(
    "--apiserver-arg <flag=value>",
    "set a flag of sagong apiserver for admission, authentication, authorization, audit, fairness or encryption; may be repeated",
  ).argParser((text, before: readonly string[] | undefined) =>
    text === "" ? (before ?? []) : [...(before ?? []), `--${text.replace(/^--/, "")}`],
  );
}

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
