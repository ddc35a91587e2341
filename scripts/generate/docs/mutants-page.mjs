// @ts-check
/** The page about mutants. Their number and the gaps come from their definitions. */
import { MUTANTS } from "../../../packages/robustness/src/mutants/all-mutants.ts";
import { ETCD_NOT_COVERED } from "../../../packages/robustness/src/mutants/etcd-mutants.ts";
import { GENERATED_NOTE } from "./markdown.mjs";

export function mutantsPage() {
  return [
    "# Mutants",
    GENERATED_NOTE,
    `A mutant is a deliberate bug in the real code. There are ${MUTANTS.length}, and the simulators must find each:`,
    "```sh\nnpm run verify -- simulate-mutants\n```",
    "The command prints the [guarantee](../store/guarantees.md) and the seed that catch each mutant. It fails if one survives.",
    "To list the mutants with their bugs, or to run one of them:",
    "```sh\nnpm run verify -- simulate-mutants --list\nnpm run verify -- simulate-mutants --only ack-before-quorum\n```",
    "The [simulator's README](../../packages/robustness/README.md#mutants) explains the other outcomes, and how to add a mutant.",
    "## Not covered",
    ETCD_NOT_COVERED.map((one) => `- ${one.class}: ${one.reason}`).join("\n"),
  ].join("\n\n");
}
