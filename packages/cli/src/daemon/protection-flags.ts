/** The flags with which `sagong init` and `sagong join` protect a machine in a public network. */
import { parseAllowedRanges } from "@sagong/orchestrator/parts";
import { type Command as Program, InvalidArgumentError, Option } from "commander";

export interface ProtectionFlags {
  readonly firewall: boolean;
  readonly firewallAllow?: readonly string[];
  readonly encrypt: boolean;
}

export function addProtectionFlags(program: Program): Program {
  return program
    .option("--firewall", "close Sagong's own ports to all but the cluster's nodes and pods", false)
    .addOption(
      new Option(
        "--firewall-allow <ranges>",
        "addresses and ranges that may also reach these ports, comma-separated; implies --firewall",
      )
        .argParser(parseRanges)
        .implies({ firewall: true }),
    )
    .option("--encrypt", "encrypt the traffic of pods between machines with WireGuard", false);
}

function parseRanges(text: string, earlier: readonly string[] = []): readonly string[] {
  const { ranges, invalid } = parseAllowedRanges(text);
  if (invalid.length === 0) return [...earlier, ...ranges];
  throw new InvalidArgumentError(
    `Expected addresses or ranges such as 10.0.0.0/24, found "${invalid[0]}".`,
  );
}
