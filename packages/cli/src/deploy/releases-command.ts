/** `sagong releases`: lists the releases of a project, or shows one of them. */
import {
  currentRelease,
  type DeployedProjectFlags,
  isUnfinished,
  knownTarget,
  listReleases,
  type Release,
  withTarget,
} from "@sagong/apps/deploy";
import { escapeLine } from "@sagong/base";
import {
  type Command,
  EXIT_OK,
  formatReport,
  type Style,
  type StyleName,
  styleOf,
} from "@sagong/base/terminal";
import { CommandError, withSignal } from "@sagong/client/session";
import { createProgram, parseWholeNumber } from "../command-line.ts";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { addDeployedProjectFlags } from "./release-flags.ts";
import { runWithAdvice } from "./run-with-advice.ts";

const STATE_STYLES: Readonly<Record<string, StyleName>> = {
  live: "good",
  unfinished: "warn",
  replaced: "dim",
};

export const releasesCommand: Command = (args, plainIo) => {
  const program = addDeployedProjectFlags(createProgram("sagong releases", plainIo))
    .description(
      "List the releases of this folder's project. With a number, show the images of that release, and why it failed.",
    )
    .argument("[number]", "number of a release", parseWholeNumber)
    .addOption(reportFormatOption())
    .addHelpText("after", "\nExamples:\n  sagong releases\n  sagong releases 12");
  return runWithAdvice({ program, args, io: plainIo }, async ({ io }) => {
    const number = program.processedArgs[0] as number | undefined; // The argument's parser returns it.
    const choice = await knownTarget(program.opts<DeployedProjectFlags>(), io);
    const releases = await withTarget(choice, io, ({ session }) =>
      listReleases(withSignal(session, io.signal)),
    );
    const shown = releases.filter((one) => number === undefined || one.number === number);
    if (number !== undefined && shown.length === 0)
      throw new CommandError(`release ${number} is not kept: see sagong releases`);
    const current = currentRelease(releases);
    if (program.opts<ReportFlags>().output === "json")
      printJson(io, { releases: shown.map((release) => releaseData(release, current)) });
    else if (shown.length > 0) {
      const details = number === undefined ? [] : shown.map(detailsText);
      io.out(releaseTable(shown, current, styleOf(io)) + details.join(""));
    } else io.err(`Namespace ${choice.namespace} has no releases. To make one: sagong deploy\n`);
    return EXIT_OK;
  });
};

function shownState(release: Release, current: Release | undefined): string {
  if (release === current) return "live";
  if (isUnfinished(release)) return "unfinished";
  return release.state === "succeeded" ? "replaced" : release.state;
}

function releaseTable(
  releases: readonly Release[],
  current: Release | undefined,
  style: Style,
): string {
  const rows = releases.map((release) => {
    const { number, startedAt, author, commit = "-", restores, failure } = release;
    const state = shownState(release, current);
    const shown = style[STATE_STYLES[state] ?? "bad"](state);
    const note = failure?.reason ?? (restores === undefined ? "" : `rollback to ${restores}`);
    return [String(number), shown, startedAt.replace(/\.\d+Z$/, "Z"), author, commit, note];
  });
  return formatReport([["RELEASE", "STATE", "TIME", "AUTHOR", "COMMIT", "NOTE"], ...rows], style);
}

function detailsText({ content, failure }: Release): string {
  const images = Object.values(content.images).map(({ reference }) => `  ${reference}`);
  const details = failure?.details.map((line) => `  ${line}`) ?? [];
  const lines = ["Images:", ...images, ...(details.length > 0 ? ["Cause:", ...details] : [])];
  return lines.map((line) => `${escapeLine(line)}\n`).join("");
}

/** Omits the objects of the release, because they include secrets. */
function releaseData(release: Release, current: Release | undefined): object {
  const { number, startedAt, author, commit, restores, failure, content } = release;
  const images = Object.values(content.images).map(({ reference }) => reference);
  const state = shownState(release, current);
  return { number, state, startedAt, author, commit, restores, failure, images };
}
