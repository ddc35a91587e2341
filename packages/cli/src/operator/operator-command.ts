/** `sagong operator`: installs operators that were written with `sagong/operator`. */
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { hasCode } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { yamlText } from "@sagong/client/objects";
import type { Controller } from "@sagong/operator";
import { manifests, recordRuns } from "@sagong/operator/parts";
import { Argument, InvalidArgumentError } from "commander";
import { createProgram, parseArguments, runAndReportFailure } from "../command-line.ts";

interface OperatorFlags {
  readonly name?: string;
  readonly namespace?: string;
  readonly image?: string;
  readonly user?: number;
}

const ABOUT = `
The file exports controllers, or runs them. They do not run while the file is loaded.
Without --image, the output contains the definitions and rights, but no deployment.

Examples:
  sagong operator manifests site.ts | kubectl apply -f -
  sagong operator manifests site.ts --image registry.example.com/site-operator:1`;

export async function operatorCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong operator", io)
    .description(
      "Write the manifests that install an operator, with the least rights that it needs.",
    )
    .addArgument(new Argument("<action>", "what to do").choices(["manifests"]))
    .argument("<file>", "module with the controllers")
    .option(
      "--name <name>",
      "name of the deployment, service account and roles (default: by the kind)",
    )
    .option("--namespace <name>", "namespace of the operator (default: its name)")
    .option("--image <image>", "container image that runs the operator")
    .option(
      "--user <id>",
      "ID of the container's user, if the image's USER is a name: 1000 for node",
      parseUser,
    )
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const [action = "", file = ""] = program.args;
  return runAndReportFailure(`sagong operator ${action}`, io, async () => {
    const objects = manifests(await loadControllers(file), program.opts<OperatorFlags>());
    io.out(objects.map(yamlText).join("---\n"));
  });
}

function parseUser(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a number above 0.");
}

/**
 * Loads the controllers that a user's module exports or runs.
 *
 * Rejects with an error that names the file.
 */
async function loadControllers(path: string): Promise<readonly Controller[]> {
  const { controllers, loaded } = await recordRuns(() => importModule(path));
  const found = new Set([...Object.values(loaded).filter(isController), ...controllers]);
  if (found.size > 0) return [...found];
  throw new Error(`${path} has no controller: expected "export const sites = controller(…)"`);
}

async function importModule(path: string): Promise<object> {
  try {
    return (await import(pathToFileURL(resolve(path)).href)) as object; // A module is an object.
  } catch (error) {
    if (!hasCode(error, "ERR_UNKNOWN_FILE_EXTENSION")) throw error;
    const expected = "expected a JavaScript or TypeScript module";
    throw new Error(`Node.js cannot load ${path}: ${expected}`, {
      cause: error,
    });
  }
}

/** Checks the value's shape, because the module may have its own copy of this package. */
function isController(value: unknown): value is Controller {
  return (
    typeof value === "object" &&
    value !== null &&
    "kind" in value &&
    "run" in value &&
    "options" in value
  );
}
