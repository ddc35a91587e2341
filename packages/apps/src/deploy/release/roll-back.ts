/** `sagong rollback`: offers the content of an earlier release as the next one. */
import { EXIT_FAILURE, EXIT_INTERRUPTED, EXIT_OK } from "@sagong/base/terminal";
import { withSignal } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { listPods } from "../../dev/verbs/project-pods.ts";
import { findAuthor } from "../../project/find-author.ts";
import { TIMEOUT_MS } from "../../project/project-apps.ts";
import type { Target } from "../servers/open-target.ts";
import { withCarriedClaims } from "./carry-volumes.ts";
import { checkUnkeptFiles } from "./check-unkept-files.ts";
import { knownTarget, type ReleaseFlags, withTarget } from "./deployed-project.ts";
import { digestIn } from "./keep-volumes.ts";
import { type OfferOutcome, offerRelease, type ReleaseOffer } from "./offer-release.ts";
import { currentRelease, nextNumber, type Release, rollbackTarget } from "./release.ts";
import { listReleases } from "./release-store.ts";
import { templateDigestOf } from "./render-release.ts";

interface Rollback extends Pick<ReleaseOffer, "yes" | "timeoutMs" | "say" | "interrupt"> {
  /** Default: the release before the current one. */
  readonly number: number | undefined;
  readonly author: string;
}

/** Restores an earlier release as a new one. Resolves with the exit code. */
export async function rollBack(
  number: number | undefined,
  flags: ReleaseFlags,
  { io, progress: { say } }: CommandContext,
): Promise<number> {
  const choice = await knownTarget(flags, io);
  const { author } = await findAuthor(choice.folder, io);
  const { yes = false, timeout: timeoutMs = TIMEOUT_MS } = flags;
  const rollback = { number, author, yes, timeoutMs, say, interrupt: io.signal };
  const outcome = await withTarget(choice, io, (target) => restoreRelease(target, rollback));
  if (outcome === "released" || outcome === "unchanged") return EXIT_OK;
  return io.signal.aborted ? EXIT_INTERRUPTED : EXIT_FAILURE;
}

export async function restoreRelease(
  { session, servers }: Pick<Target, "session" | "servers">,
  { number, author, ...offer }: Rollback,
): Promise<OfferOutcome> {
  const interruptible = withSignal(session, offer.interrupt);
  const releases = await listReleases(interruptible);
  const old = rollbackTarget(releases, number);
  const release: Release = {
    number: nextNumber(releases),
    project: old.project,
    state: "pending",
    author,
    commit: old.commit,
    startedAt: new Date(session.clock.wallMs()).toISOString(),
    previous: old.previous,
    restores: old.number,
    content: withCarriedClaims(old, currentRelease(releases) ?? old),
  };
  const replaced = (await listPods(interruptible, session.namespace)).filter(
    ({ metadata }) =>
      templateDigestOf(metadata) !== digestIn(release, metadata.labels?.["app"] ?? ""),
  );
  await checkUnkeptFiles(interruptible, replaced);
  return offerRelease(session, { ...offer, release, releases, servers, remarks: [] });
}
