/** `sagong rollback`: restores an earlier release as a new one. */
import { createProgram, parseWholeNumber } from "../../command-line.js";
import { EXIT_INTERRUPTED, parseAndRun, TIMEOUT_MS } from "../../dev/verbs/project-flags.js";
import { type Command, EXIT_FAILURE, EXIT_OK } from "../../terminal.js";
import { addReleaseFlags, knownTarget, type ReleaseFlags, withTarget } from "./deployed-project.js";
import { findAuthor } from "./find-author.js";
import { offerRelease } from "./offer-release.js";
import { nextNumber, type Release, rollbackTarget } from "./release.js";
import { listReleases } from "./release-store.js";
import { withSignal } from "./with-signal.js";

export const rollbackCommand: Command = (args, io) => {
  const program = addReleaseFlags(createProgram("sagong rollback", io))
    .description(
      "Restore the images, settings and secrets of an earlier release. No migration runs, and changes to data are not taken back.",
    )
    .argument(
      "[number]",
      "number of sagong releases (default: one release further back)",
      parseWholeNumber,
    )
    .addHelpText("after", "\nExamples:\n  sagong rollback\n  sagong rollback 12 --yes");
  return parseAndRun({ program, args, io }, async ({ clock, progress }) => {
    const flags = program.opts<ReleaseFlags>();
    const number = program.processedArgs[0] as number | undefined; // The argument's parser returns it.
    const choice = await knownTarget(flags, io);
    const { author } = await findAuthor(choice.folder, io);
    const outcome = await withTarget(choice, io, async ({ session, servers }) => {
      const releases = await listReleases(withSignal(session, io.signal));
      const {
        project,
        commit,
        previous,
        content,
        number: restores,
      } = rollbackTarget(releases, number);
      const release: Release = {
        number: nextNumber(releases),
        project,
        state: "pending",
        author,
        commit,
        startedAt: new Date(clock.wallMs()).toISOString(),
        previous,
        restores,
        content,
      };
      const { yes = false, timeout: timeoutMs = TIMEOUT_MS } = flags;
      const offer = { release, releases, servers, remarks: [], yes, timeoutMs };
      return offerRelease(session, { ...offer, say: progress.say, interrupt: io.signal });
    });
    if (outcome === "released" || outcome === "unchanged") return EXIT_OK;
    return io.signal.aborted ? EXIT_INTERRUPTED : EXIT_FAILURE;
  });
};
