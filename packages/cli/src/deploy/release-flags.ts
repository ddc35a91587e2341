/** The flags that all commands about a deployed project share. */
import { TIMEOUT_MS } from "@sagong/apps/project";
import { type Command as Program, InvalidArgumentError } from "commander";
import { parseDurationFlag } from "../command-line.ts";
import { collectUnsplit } from "../session/kubectl-flags.ts";

/** `taken` are short flags that have another meaning in this command. */
export function addDeployedProjectFlags(program: Program, ...taken: readonly string[]): Program {
  const short = (flag: string): string => (taken.includes(flag) ? "" : `${flag}, `);
  return program
    .option(
      `${short("-f")}--file <path>`,
      "Compose file, manifest or folder; may be repeated (default: this folder)",
      collectUnsplit,
    )
    .option(`${short("-p")}--project-name <name>`, "name of the project (default: as in Compose)")
    .option(
      "--env-file <file>",
      "file with variables in place of .env; may be repeated",
      collectUnsplit,
    )
    .option(
      "--profile <name>",
      "include the services of this profile; may be repeated",
      collectUnsplit,
    )
    .option(
      "--environment <name>",
      "second copy of the project, with compose.NAME.yaml and .env.NAME, in the namespace PROJECT-NAME",
      parseEnvironment,
    )
    .option(`${short("-n")}--namespace <name>`, "namespace (default: the name of the project)")
    .option(
      "--via <server>",
      "reach the project's servers through this one, such as root@example.com; it is remembered",
    )
    .option(
      "--kubeconfig <file>",
      "kubeconfig file (default: the project's servers, or else as for sagong get)",
    )
    .option("--context <name>", "context of the kubeconfig (default: its current context)");
}

export function addReleaseFlags(program: Program): Program {
  return addDeployedProjectFlags(program)
    .option("-y, --yes", "do not ask")
    .option(
      "--timeout <duration>",
      `maximum time for a migration, or for a service to become ready (default: ${TIMEOUT_MS / 60_000}m)`,
      parseDurationFlag,
    );
}

/** `compose.override.yaml` and the namespace `PROJECT-rehearsal` have other purposes. */
function parseEnvironment(name: string): string {
  if (name === "production")
    throw new InvalidArgumentError("Production is the project without this flag.");
  if (name === "override" || name === "rehearsal")
    throw new InvalidArgumentError("This name is reserved. Expected a name such as staging.");
  if (/^[a-z](?:[-a-z0-9]{0,18}[a-z0-9])?$/.test(name)) return name;
  throw new InvalidArgumentError("Expected up to 20 lower-case letters, digits and hyphens.");
}
