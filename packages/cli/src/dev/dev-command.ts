/** `sagong dev`: runs a folder's app on this machine during development. */
import { EXIT_USAGE, type Io, printError, rewriteCommandHints } from "@sagong/base/terminal";
import { Command as Program } from "commander";
import { DEV_VERBS } from "./dev-verbs.ts";
import { MISSING_VERBS } from "./verbs/missing-verbs.ts";
import { splitVerb } from "./verbs/split-verb.ts";
import { upCommand, createUpProgram } from "./verbs/up.ts";

const EXAMPLES = `
Examples:
  sagong dev
      the app of this folder, until Ctrl-C
  sagong dev -d
      the same in the background, until sagong dev down
  sagong dev --logs api,worker
      with the logs of two services only
  sagong dev --reset
      the same with empty databases
  sagong dev --in docker
      with the cluster in a container, for example on macOS
  sagong dev --test 'npm test'
      start, test and stop; for CI`;

export async function devCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createUpProgram("sagong dev", io)
    .usage("[options] [paths... | command]")
    .description(
      "Run the app of a folder: compose.yaml, Kubernetes manifests, a kustomization or a Helm chart. Starts a cluster if none runs, builds images, and shows addresses and logs. Ctrl-C stops what it started.",
    )
    .argument("[paths...]", "folder, or files (default: this folder)")
    .addHelpText("after", EXAMPLES);
  // The verbs are listed in the help but are not subcommands, because a path may have the same name
  // as a verb.
  const visibleCommands = () =>
    [...DEV_VERBS].map(([name, { about }]) => new Program(name).description(about));
  program.configureHelp({ ...program.configureHelp(), visibleCommands });
  const verbs = [...DEV_VERBS.keys(), ...MISSING_VERBS.keys()];
  const split = splitVerb(args, { verbs, options: program.options });
  const instead = split && MISSING_VERBS.get(split.verb);
  if (split && instead) {
    const advice = rewriteCommandHints(instead, io.env);
    printError(io, `error: sagong dev has no command "${split.verb}": use ${advice}`);
    return EXIT_USAGE;
  }
  const verb = split && (await DEV_VERBS.get(split.verb)?.load());
  return verb ? verb(split.args, io) : upCommand(program, { args, words: "paths" }, io);
}
