// @ts-check
/** The list of all mutants, from their definitions. */
import { MUTANTS } from "../../../packages/robustness/dist/mutants/all-mutants.js";
import { ETCD_NOT_COVERED } from "../../../packages/robustness/dist/mutants/etcd-mutants.js";
import { GENERATED_NOTE, table } from "./markdown.mjs";

export function mutantsPage() {
  const rows = MUTANTS.map((mutant) => [
    `\`${mutant.name}\``,
    mutant.class.replace("own: ", ""),
    mutant.mistake,
  ]);
  return [
    "# Mutants",
    GENERATED_NOTE,
    `A mutant is a deliberate bug in the real code. There are ${MUTANTS.length}, and the simulators must find each:`,
    "```sh\nnpm run verify -- simulate-mutants\n```",
    "The command prints the [guarantee](../store/guarantees.md) and the seed that catch each mutant. It fails if one survives.",
    table(["mutant", "class", "bug"], rows),
    "## Not covered",
    ETCD_NOT_COVERED.map((one) => `- ${one.class}: ${one.reason}`).join("\n"),
  ].join("\n\n");
}
