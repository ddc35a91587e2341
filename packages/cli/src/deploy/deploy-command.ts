/** The command `sagong deploy`. */
import { quoteIfNeeded } from "@sagong/base";
import {
  type DeployFlags,
  deployProject,
  knownTarget,
  removeFromProject,
  testWebhook,
  withTarget,
} from "@sagong/apps/deploy";
import { type Command, EXIT_OK } from "@sagong/base/terminal";
import { CommandError, withSignal } from "@sagong/client/session";
import { Command as Program, Option } from "commander";
import { createProgram } from "../command-line.ts";
import { collectUnsplit } from "../session/kubectl-flags.ts";
import { addAcmeFlags } from "./acme-flags.ts";
import { findMistypedVerb, findVerb, VERB_SUMMARIES } from "./find-verb.ts";
import { addReleaseFlags } from "./release-flags.ts";
import { runWithAdvice } from "./run-with-advice.ts";

const EXAMPLES = `
Examples:
  sagong deploy root@a root@b root@c
  sagong deploy
  sagong deploy --yes -f compose.yaml -f compose.production.yaml
  sagong deploy --environment staging
  sagong deploy --remove c
  sagong deploy logs -f web`;

export const deployCommand: Command = async (args, io) => {
  const program = addAcmeFlags(addReleaseFlags(createProgram("sagong deploy", io)))
    .usage("[options] [server... | command]")
    .description(
      "Release the Compose project, manifests or chart of this folder: build the images, show the plan, ask, run the migrations, and replace the pods. A release that fails is taken back.",
    )
    .argument(
      "[server...]",
      "servers to install or add over ssh, such as root@example.com or ssh://deploy@example.com:2222; they are remembered",
    )
    .option(
      "--pull",
      "ask the registries again for the digests of tags, and release this machine's builds",
    )
    .option("--adopt", "continue the releases that another repository or folder has made")
    .option(
      "--archive <path>",
      "release archive for servers, or its folder (default: this program)",
    )
    .option(
      "--server-node <file>",
      "Node for servers, without --archive (default: the one that runs this program)",
    )
    .option("--upgrade-servers", "first install this version of Sagong on all servers")
    .option("--secure", "close the ports of existing servers, and encrypt the traffic between them")
    .option("--replace <name>", "replace this dead server with the server that is the argument")
    .addOption(
      new Option(
        "--remove <server>",
        "only let this server leave: move its volumes, or give it up if it is lost; may be repeated",
      )
        .argParser(collectUnsplit)
        .conflicts(["replace", "secure", "upgradeServers", "testWebhook", "kubeconfig", "context"]),
    )
    .option("--no-restore", "start new volumes empty, even if an earlier cluster has backups")
    .option("--test-webhook", "only let the cluster send a test message to the webhook of x-notify")
    .addHelpText("after", EXAMPLES);
  const visibleCommands = () =>
    Object.entries(VERB_SUMMARIES).map(([name, about]) => new Program(name).description(about));
  program.configureHelp({ ...program.configureHelp(), visibleCommands });
  const split = findVerb(args, program.options);
  const verb = split && (await import("./deploy-verbs.ts")).DEPLOY_VERBS[split.verb];
  if (verb) return verb(split.args, io);
  return runWithAdvice({ program, args, io }, async (context) => {
    const [flags, servers] = [program.opts<DeployFlags>(), program.args];
    const { remove } = program.opts<{ readonly remove?: readonly string[] }>();
    if (remove) {
      if (servers.length > 0)
        throw new CommandError(
          `--remove: expected one flag for each server, got ${servers.join(" ")} without one`,
        );
      await removeFromProject(remove, flags, context);
      return EXIT_OK;
    }
    if (program.getOptionValue("testWebhook")) {
      if (servers.length > 0)
        throw new CommandError(`--test-webhook: expected no server, got ${servers.join(" ")}`);
      const choice = await knownTarget(flags, io);
      await withTarget(choice, io, ({ session }) => testWebhook(withSignal(session, io.signal)));
      io.out("The webhook has accepted the test message.\n");
      return EXIT_OK;
    }
    const path = servers.find((word) => /^[./]|\.(?:ya?ml|json)$/.test(word));
    if (path !== undefined)
      throw new CommandError(
        `${path} is no server: expected user@host, or -f ${quoteIfNeeded(path)}`,
      );
    const [first = ""] = servers;
    const isVerb = Object.hasOwn(VERB_SUMMARIES, first);
    const meant = isVerb ? undefined : findMistypedVerb(first);
    if ((isVerb && flags.yes) || meant !== undefined) {
      const hint = meant === undefined ? "" : ` Did you mean sagong deploy ${meant}?`;
      context.progress.say(`"${first}" is taken as the name of a server, not as a command.${hint}`);
    }
    return deployProject(servers, flags, context);
  });
};
