/** `sagong releases`: lists the releases of a project, or shows one of them. */
import { escapeLine } from "@sagong/base";
import { createProgram, parseWholeNumber } from "../../command-line.js";
import { parseAndRun } from "../../dev/verbs/project-flags.js";
import { formatTable } from "../../objects/output/align-tabs.js";
import { CommandError } from "../../objects/session/errors.js";
import { type Command, EXIT_OK } from "../../terminal.js";
import {
  addDeployedProjectFlags,
  type DeployedProjectFlags,
  knownTarget,
  withTarget,
} from "./deployed-project.js";
import { currentRelease, isUnfinished, type Release } from "./release.js";
import { listReleases } from "./release-store.js";
import { withSignal } from "./with-signal.js";

export const releasesCommand: Command = (args, io) => {
  const program = addDeployedProjectFlags(createProgram("sagong releases", io))
    .description(
      "List the releases of this folder's project. With a number, show the images of that release, and why it failed.",
    )
    .argument("[number]", "number of a release", parseWholeNumber)
    .addHelpText("after", "\nExamples:\n  sagong releases\n  sagong releases 12");
  return parseAndRun({ program, args, io }, async () => {
    const number = program.processedArgs[0] as number | undefined; // The argument's parser returns it.
    const choice = await knownTarget(program.opts<DeployedProjectFlags>(), io);
    const releases = await withTarget(choice, io, ({ session }) =>
      listReleases(withSignal(session, io.signal)),
    );
    if (number !== undefined) io.out(releaseText(releases, number));
    else if (releases.length > 0) io.out(releaseTable(releases, currentRelease(releases)));
    else io.err(`Namespace ${choice.namespace} has no releases. To make one: sagong deploy\n`);
    return EXIT_OK;
  });
};

function releaseTable(releases: readonly Release[], current: Release | undefined): string {
  const rows = releases.map((release) => {
    const { number, state, startedAt, author, commit = "-", restores, failure } = release;
    const ended = state === "succeeded" ? "replaced" : state;
    const shown = release === current ? "live" : isUnfinished(release) ? "unfinished" : ended;
    const note = failure?.reason ?? (restores === undefined ? "" : `rollback to ${restores}`);
    return [String(number), shown, startedAt.replace(/\.\d+Z$/, "Z"), author, commit, note];
  });
  return formatTable([["RELEASE", "STATE", "TIME", "AUTHOR", "COMMIT", "NOTE"], ...rows]);
}

function releaseText(releases: readonly Release[], number: number): string {
  const release = releases.find((one) => one.number === number);
  if (!release) throw new CommandError(`release ${number} is not kept: see sagong releases`);
  const images = Object.values(release.content.images).map(({ reference }) => `  ${reference}`);
  const details = release.failure?.details.map((line) => `  ${line}`) ?? [];
  const lines = ["Images:", ...images, ...(details.length > 0 ? ["Cause:", ...details] : [])];
  const table = releaseTable([release], currentRelease(releases));
  return `${table}${lines.map((line) => `${escapeLine(line)}\n`).join("")}`;
}
