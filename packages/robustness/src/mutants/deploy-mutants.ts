/** Mistakes that `sagong deploy` has had. The generated histories of a project must find them. */
import type { Mutant } from "./mutant.js";

export const DEPLOY_MUTANTS: readonly Mutant[] = [
  {
    name: "old-writer-ends-last",
    class: "own: deploy",
    mistake: "a release starts the new writer of a volume before the old one has ended",
    file: "packages/apps/src/deploy/release/run-stage.ts",
    edits: [
      {
        find: "return handOverVolumes(handover,",
        replace: "return handOverVolumes({ ...handover, next: [] },",
      },
    ],
    expects: ["one-writer"],
    hints: { seed: 2 },
    simulation: "year",
  },
  {
    name: "image-found-by-name",
    class: "own: deploy",
    mistake: "a release looks its image up by a name that another checkout also builds",
    file: "packages/apps/src/deploy/release/resolve-images.ts",
    edits: [{ find: "const own = built.get(fullName(name));", replace: "const own = undefined;" }],
    expects: ["runs-what-was-built"],
    hints: { seed: 2 },
    simulation: "year",
  },
  {
    name: "backup-by-hand-expires-others",
    class: "own: deploy",
    mistake: "a backup by hand counts as scheduled, and replaces the backup of its day",
    file: "packages/node/src/agent/backups/claim-backups.ts",
    edits: [
      { find: "const isScheduled = !isForced &&", replace: "const isScheduled = isForced ||" },
    ],
    expects: ["good-backup"],
    hints: { seed: 1 },
    simulation: "year",
  },
  {
    name: "broken-pipeline-is-backup",
    class: "own: deploy",
    mistake: "only the last program of a dump's pipeline can fail the backup",
    file: "packages/node/src/agent/backups/run-hook.ts",
    edits: [{ find: "withPipefail(parseBackupHook(hook))", replace: "parseBackupHook(hook)" }],
    expects: ["good-backup"],
    hints: { seed: 11 },
    simulation: "year",
  },
  {
    name: "node-removed-without-question",
    class: "own: deploy",
    mistake: "a server with the only copy of a volume is removed without a question",
    file: "packages/orchestrator/src/machine/remove-machine.ts",
    edits: [{ find: "if (!(await confirm()))", replace: "if (false)" }],
    expects: ["last-copy"],
    hints: { seed: 7 },
    simulation: "year",
  },
  {
    name: "advice-lacks-flags",
    class: "own: deploy",
    mistake: "a printed command lacks the flags that lead to the project",
    file: "packages/apps/src/deploy/release/complete-advice.ts",
    edits: [
      {
        find: "return text.replaceAll(COMMAND,",
        replace: "return text || text.replaceAll(COMMAND,",
      },
    ],
    expects: ["advice-works"],
    hints: { seed: 6 },
    simulation: "year",
  },
];
