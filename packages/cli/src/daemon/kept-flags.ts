/**
 * Adds the flags that a data folder keeps to the command line of `start`, `init` and `join`. To keep
 * another flag, add it to `KEPT` and to `KeptFlags`.
 */
import { errorText } from "@sagong/base";
import { EXIT_FAILURE, EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { type KeptFlags, readBackupFlags, readKeptFlags } from "@sagong/orchestrator/parts";
import type { Command as Program, Option } from "commander";
import { parseCommaList } from "../command-line.ts";
import { protectNewMachine } from "./protection-flags.ts";
import { machineBackupOf } from "./restore-flags.ts";
import { findRuntimeConflict } from "./runtime-flags.ts";

export interface KeepingFlags {
  /** The given and the earlier flags, which the start must store. Set by `applyKeptFlags()`. */
  readonly kept: KeptFlags;
  /** Whether the command line sets or removes flags of the API server. */
  readonly hasApiServerFlags?: boolean;
  readonly forget?: readonly string[];
  /** The flags that a new machine gets by default. */
  readonly defaults: readonly string[];
}

const KEPT: ReadonlySet<string> = new Set<keyof KeptFlags>([
  "advertiseAddress",
  "apiserverArg",
  "containerRuntime",
  "containerRuntimeEndpoint",
  "encrypt",
  "firewall",
  "firewallAllow",
  "history",
  "hostProcesses",
  "keptLogs",
  "proxyMode",
  "registryMirror",
  "runtimeConfig",
]);

/** Call it after all other flags are declared. */
export function addForgetFlag(program: Program): Program {
  const names = keptOptions(program).map((option) => option.name());
  return program.option(
    "--forget <flags>",
    `remove flags of earlier starts, comma-separated. Later starts keep ${names.toSorted().join(", ")}. Name a flag of the API server directly, such as audit-log-path`,
    (text, before?: readonly string[]) => [
      ...(before ?? []),
      ...parseCommaList(text).map(flagName),
    ],
  );
}

/**
 * Sets each omitted flag of the parsed program to its earlier value. Returns undefined if the
 * command should continue. Otherwise an error was printed, and the result is the exit code.
 */
export async function applyKeptFlags(
  program: Program,
  dataDir: string,
  io: Io,
): Promise<number | undefined> {
  const isMachine = program.name() !== "sagong start";
  let earlier: KeptFlags;
  try {
    const backup = isMachine ? await machineBackupOf(program.opts(), io) : undefined;
    earlier = backup === undefined ? readKeptFlags(dataDir) : await readBackupFlags(backup);
    program.setOptionValue("defaults", isMachine ? protectNewMachine(program, dataDir) : []);
  } catch (error) {
    printError(io, `${program.name()}: ${errorText(error)}`);
    return EXIT_FAILURE;
  }
  const added = mergeFlags(program, earlier);
  if (added.length > 0)
    io.err(`Kept from earlier starts: ${added.join(", ")}. To remove one, add --forget NAME.\n`);
  const conflict = findRuntimeConflict(program.opts());
  if (conflict === undefined) return undefined;
  printError(io, `${program.name()}: ${conflict}`);
  return EXIT_USAGE;
}

/** Whether a cluster that runs without this flag lacks a protection. */
export function isKeptFlag(program: Program, flag: string): boolean {
  return flag === "--forget" || keptOptions(program).some(({ long }) => long === flag);
}

/** Each given flag replaces the earlier ones of its name. `--apiserver-arg ''` gives an empty list. */
export function mergeApiServerArgs(
  earlier: readonly string[] = [],
  given: readonly string[] | undefined,
  forget: readonly string[] = [],
): { readonly remaining: readonly string[]; readonly merged: readonly string[] } {
  const replaced = new Set([...forget, ...(given ?? []).map(flagName)]);
  const isCleared = given?.length === 0 || forget.includes("apiserver-arg");
  const remaining = isCleared ? [] : earlier.filter((arg) => !replaced.has(flagName(arg)));
  // Sorted, so that a later command can compare its flags with the running cluster's.
  const merged = [...remaining, ...(given ?? [])].toSorted((a, b) =>
    flagName(a).localeCompare(flagName(b)),
  );
  return { remaining, merged };
}

function keptOptions(program: Program): readonly Option[] {
  // For `init`, the address is in the machine's record, and the flag moves the machine.
  const isMove = (option: Option): boolean =>
    option.long === "--advertise-address" && program.name() === "sagong init";
  return program.options.filter(
    (option) => KEPT.has(option.attributeName()) && !option.negate && !isMove(option),
  );
}

/** Returns the names of the added flags. */
function mergeFlags(program: Program, earlier: KeptFlags): readonly string[] {
  const { forget = [], apiserverArg: given } = program.opts<KeptFlags & KeepingFlags>();
  const isGiven = (key: string): boolean =>
    (program.getOptionValueSource(key) ?? "default") !== "default";
  const dropped = new Set(forget);
  // Each of the two flags chooses the runtime.
  if (isGiven("containerRuntime") && program.getOptionValue("containerRuntime") !== "cri")
    dropped.add("container-runtime-endpoint");
  const values = new Map(Object.entries(earlier));
  const added: string[] = [];
  const kept: Record<string, unknown> = {};
  for (const option of keptOptions(program)) {
    const key = option.attributeName();
    if (key === "apiserverArg") continue;
    if (!isGiven(key) && values.has(key) && !dropped.has(option.name())) {
      program.setOptionValueWithSource(key, values.get(key), "config");
      added.push(values.get(key) === false ? `no-${option.name()}` : option.name());
    }
    if (isGiven(key)) kept[key] = program.getOptionValue(key);
  }
  if (given ?? earlier.apiserverArg) {
    const { remaining, merged } = mergeApiServerArgs(earlier.apiserverArg, given, forget);
    kept["apiserverArg"] = merged;
    const isChanged = given !== undefined || remaining.length !== earlier.apiserverArg?.length;
    program.setOptionValueWithSource(
      "apiserverArg",
      kept["apiserverArg"],
      isChanged ? "cli" : "config",
    );
    program.setOptionValue("hasApiServerFlags", isChanged);
    added.push(...new Set(remaining.map(flagName)));
  }
  program.setOptionValue("kept", kept);
  return added;
}

function flagName(arg: string): string {
  return arg.replace(/^--/, "").replace(/=.*/s, "");
}
