import { EXIT_FAILURE, EXIT_INTERRUPTED, EXIT_OK } from "@sagong/base/terminal";
import { withSignal } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { TIMEOUT_MS } from "../../project/project-apps.ts";
import { knownTarget, type ReleaseFlags, withTarget } from "./deployed-project.ts";
import { findAuthor } from "../../project/find-author.ts";
import { offerRelease } from "./offer-release.ts";
import { nextNumber, type Release, rollbackTarget } from "./release.ts";
import { listReleases } from "./release-store.ts";

/** Restores an earlier release as a new one. Resolves with the exit code. */
export async function rollBack(
  number: number | undefined,
  flags: ReleaseFlags,
  { io, clock, progress }: CommandContext,
): Promise<number> {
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
}
