/** `sagong types`: writes the TypeScript types of custom resources. */
import type { Io } from "@sagong/base/terminal";
import { readTextFile } from "@sagong/base/text-file";
import { parseManifests } from "@sagong/client/objects";
import { writeTypes } from "@sagong/operator/parts";
import { createProgram, parseArguments, runAndReportFailure } from "../command-line.ts";

const ABOUT = `
Each kind gets an interface for its objects, and a constant for \`owns\`, \`read()\` and \`resource()\`.

Examples:
  sagong types cert-manager.yaml >cert-manager.ts
  kubectl get crd widgets.example.com -o yaml >widget.yaml && sagong types widget.yaml >widget.ts`;

export async function typesCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong types", io)
    .description("Write the TypeScript types of the custom resources that manifests define.")
    .argument("<file...>", "YAML or JSON files with CustomResourceDefinitions")
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  return runAndReportFailure("sagong types", io, () => {
    const definitions = program.args.flatMap((file) => definitionsOf(file));
    if (definitions.length === 0) {
      throw new Error(`${program.args.join(", ")}: expected a CustomResourceDefinition`);
    }
    io.out(writeTypes(definitions));
  });
}

function definitionsOf(file: string): Parameters<typeof writeTypes>[0] {
  return parseManifests(readTextFile(file), file).flatMap((manifest) => {
    if (manifest instanceof Error) throw manifest;
    const { object } = manifest;
    return object.kind === "CustomResourceDefinition" ? [object as never] : []; // The kind says its type.
  });
}
