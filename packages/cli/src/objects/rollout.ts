/** `sagong rollout`: observes, pauses and reverts changes of deployments. */
import type { Io } from "@sagong/base/terminal";
import { type CommandGroup, runCommandGroup } from "../command-group.ts";
import { rolloutChangeCommand } from "./rollout/rollout-changes.ts";
import { rolloutHistory } from "./rollout/rollout-history.ts";
import { rolloutStatus } from "./rollout/rollout-status.ts";
import { rolloutUndo } from "./rollout/rollout-undo.ts";

const SUBCOMMANDS: CommandGroup["subcommands"] = {
  status: { run: rolloutStatus, about: "watch a rollout until it is complete" },
  history: { run: rolloutHistory, about: "list the revisions, or show one of them" },
  undo: { run: rolloutUndo, about: "go back to an earlier revision" },
  restart: { run: rolloutChangeCommand("restart"), about: "replace all pods step by step" },
  pause: { run: rolloutChangeCommand("pause"), about: "hold back changes until resume" },
  resume: {
    run: rolloutChangeCommand("resume"),
    about: "roll out the changes that were held back",
  },
};

export function rolloutCommand(args: readonly string[], io: Io): Promise<number> {
  const group: CommandGroup = {
    name: "sagong rollout",
    description: "Watch and control the rollout of a deployment's changes.",
    usage: "<command> TYPE/NAME [flags]",
    help: '\nExamples:\n  sagong rollout status deployment/web --timeout=2m\n  sagong rollout history deploy/web --revision=2\n  sagong rollout undo deploy/web\n\nUse "sagong rollout <command> --help" for the flags of a command.',
    subcommands: SUBCOMMANDS,
    isLikeKubectl: true,
  };
  return runCommandGroup(group, args, io);
}
