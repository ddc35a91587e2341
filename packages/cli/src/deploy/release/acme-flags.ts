/** The flags of `sagong deploy` that choose the cluster's certificate authority. */
import type { Command as Program } from "commander";
import { readPemFile } from "../../command-line.js";
import type { Session } from "../../objects/session/session.js";
import { type AcmeChoice, applyAcmeSettings } from "../acme-settings.js";

export interface AcmeFlags {
  readonly acmeServer?: string;
  readonly acmeEmail?: string;
  readonly acmeCa?: string;
}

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

export function acmeChoiceOf(flags: AcmeFlags): AcmeChoice {
  return { server: flags.acmeServer, email: flags.acmeEmail, ca: flags.acmeCa };
}

export function writeAcmeSettings({ calls }: Session, flags: AcmeFlags): Promise<void> {
  return applyAcmeSettings(calls, acmeChoiceOf(flags));
}

/** A line for the plan. Empty if no flag is given. */
export function acmeRemarks(flags: AcmeFlags): readonly string[] {
  const given = Object.entries(acmeChoiceOf(flags)).filter(([, value]) => value !== undefined);
  const names = given.map(([name]) => name).join(", ");
  return names === "" ? [] : [`These ACME settings are set for the whole cluster: ${names}`];
}
