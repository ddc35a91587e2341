/** The flags of `sagong deploy` that choose the cluster's certificate authority. */
import type { Command as Program } from "commander";
import { readPemFile } from "../command-line.ts";

export function addAcmeFlags(program: Program): Program {
  return program
    .option("--acme-email <address>", "contact address for the cluster's certificates")
    .option(
      "--acme-server <url>",
      "directory of the cluster's ACME server (default: Let's Encrypt)",
    )
    .option("--acme-ca <file>", "certificates to trust for the ACME server", (path: string) =>
      path === "" ? "" : readPemFile(path),
    );
}
