/** The flags with which `sagong init` and `sagong join` protect a machine in a public network. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseAllowedRanges, readRecord } from "@sagong/orchestrator/parts";
import { type Command as Program, InvalidArgumentError, Option } from "commander";

export function addProtectionFlags(program: Program): Program {
  return program
    .option(
      "--firewall",
      "close Sagong's own ports to all but the cluster's nodes and pods (default for a new machine)",
    )
    .option("--no-firewall", "leave these ports open to everybody")
    .addOption(
      new Option(
        "--firewall-allow <ranges>",
        "addresses and ranges that may also reach these ports, comma-separated; implies --firewall",
      )
        .argParser(parseRanges)
        .implies({ firewall: true }),
    )
    .option(
      "--encrypt",
      "encrypt the traffic of pods between machines with WireGuard (default for a new machine)",
    )
    .option("--no-encrypt", "send this traffic in clear text");
}

/**
 * Turns the protections on for a machine that has never run, unless the command line turns them off.
 * Returns the added flags. A machine of an earlier release keeps running as it is.
 */
export function protectNewMachine(program: Program, dataDir: string): readonly string[] {
  const record = readRecord(dataDir);
  if (record ? record.hasRun !== false : existsSync(join(dataDir, "membership.json"))) return [];
  const omitted = ["firewall", "encrypt"].filter(
    (key) => program.getOptionValueSource(key) !== "cli",
  );
  for (const key of omitted) program.setOptionValueWithSource(key, true, "implied");
  return omitted.map((key) => `--${key}`);
}

function parseRanges(text: string, earlier: readonly string[] = []): readonly string[] {
  const { ranges, invalid } = parseAllowedRanges(text);
  if (invalid.length === 0) return [...earlier, ...ranges];
  throw new InvalidArgumentError(
    `Expected addresses or ranges such as 10.0.0.0/24, found "${invalid[0]}".`,
  );
}
