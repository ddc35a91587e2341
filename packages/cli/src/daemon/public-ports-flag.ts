/** The flag `--public-ports`, shared by all commands that start an ingress. */
import type { Command as Program } from "commander";

export interface PublicPortsFlags {
  /** Undefined: as at the last start. */
  readonly publicPorts?: boolean;
}

export function addPublicPortsFlags(program: Program): Program {
  return program
    .option(
      "--public-ports",
      "serve ingresses and gateways at ports 80 and 443 of this machine, to everyone who can reach it; later starts keep this",
    )
    .option("--no-public-ports", "close ports 80 and 443 again");
}
