/** The flags with which `sagong init` and `sagong join` protect a machine in a public network. */
import { parseAllowedRanges } from "@sagong/orchestrator/parts";
import { type Command as Program, InvalidArgumentError, Option } from "commander";

export function addProtectionFlags(program: Program): Program {
  return program
    .option(
      "--firewall",
      "close Sagong's own ports to all but the cluster's nodes and pods; later starts keep this",
    )
    .option("--no-firewall", "open these ports again")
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
      "encrypt the traffic of pods between machines with WireGuard; later starts keep this",
    )
    .option("--no-encrypt", "stop encrypting this traffic");
}

function parseRanges(text: string, earlier: readonly string[] = []): readonly string[] {
  const { ranges, invalid } = parseAllowedRanges(text);
  if (invalid.length === 0) return [...earlier, ...ranges];
  throw new InvalidArgumentError(
    `Expected addresses or ranges such as 10.0.0.0/24, found "${invalid[0]}".`,
  );
}
