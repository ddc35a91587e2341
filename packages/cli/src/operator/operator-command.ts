/** `sagong operator`: installs operators that were written with `sagong/operator`. */
import { yamlText } from "@sagong/client/objects";
import { manifests } from "@sagong/operator/parts";
import { Argument } from "commander";
import { createProgram, parseArguments, reportFailure } from "../command-line.js";
import type { Io } from "../terminal.js";
import { loadControllers } from "./load-controllers.js";

interface OperatorFlags {
  readonly name?: string;
  readonly namespace?: string;
  readonly image?: string;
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
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const [action = "", file = ""] = program.args;
  return reportFailure(`sagong operator ${action}`, io, async () => {
    const objects = manifests(await loadControllers(file), program.opts<OperatorFlags>());
    io.out(objects.map(yamlText).join("---\n"));
  });
}
