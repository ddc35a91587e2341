/** `--dry-run`: reports what a command would do, as predicted by the client or by the server. */
import type { DryRun } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";

/** Throws `CommandError`. */
export function parseDryRun(text: string): DryRun {
  if (text === "none" || text === "client" || text === "server") return text;
  throw new CommandError(`Invalid dry-run value (${text}). Must be "none", "server", or "client".`);
}

/** Suffix of the messages: ` (dry run)`. */
export function dryRunSuffix(dryRun: DryRun): string {
  return { none: "", client: " (dry run)", server: " (server dry run)" }[dryRun];
}
