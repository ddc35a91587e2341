/** The course that `deploy` and `rollback` share: show the plan, ask, take the Lease, and release. */
import { randomUUID } from "node:crypto";
import { isApiError } from "@sagong/api";
import { escapeLine } from "@sagong/base";
import { askYesOrNo, canAsk, type Style, styleOf } from "@sagong/base/terminal";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import type { Remark } from "@sagong/compose";
import { ensureNamespace } from "../../project/ensure-namespace.ts";
import { addBackupKeys } from "./add-backup-keys.ts";
import { DeployLease } from "./deploy-lease.ts";
import { planRelease, type ReleasePlan, type ReleaseWish } from "./plan-release.ts";
import type { Release } from "./release.ts";
import { listReleases, type StoredRelease } from "./release-store.ts";
import { runRelease } from "./run-release.ts";
import type { ReleaseContext } from "./run-stage.ts";
import { takeBack } from "./take-back.ts";

export interface ReleaseOffer extends ReleaseWish {
  /** Lines below the plan. */
  readonly remarks: readonly Pick<Remark, "text" | "isLoss">[];
  /** Changes of the cluster that come with the release. */
  readonly otherChanges?: readonly string[];
  readonly yes: boolean;
  readonly timeoutMs: number;
  readonly say: (sentence: string) => void;
  /** Aborted by Ctrl-C. The session must outlive it. */
  readonly interrupt: AbortSignal;
  /** Runs under the Lease, after `prepare`. It may change the current release. */
  readonly amend?: ((context: ReleaseContext) => Promise<void>) | undefined;
  /** Runs under the Lease, before the first change. Resolves with the final release. */
  readonly prepare?: ((session: Session) => Promise<Release>) | undefined;
}

export type OfferOutcome = "released" | "unchanged" | "declined" | "failed";

export async function offerRelease(session: Session, offer: ReleaseOffer): Promise<OfferOutcome> {
  const { release, releases, remarks, say, interrupt } = offer;
  const interruptible = withSignal(session, interrupt);
  const plan = await planRelease(interruptible, offer);
  const { good, strong, warn } = styleOf(session.io);
  session.io.out(planText(plan, styleOf(session.io)));
  for (const { text, isLoss } of remarks) {
    // A warning may explain why an edit has changed nothing.
    if (isLoss || plan.kind !== "nothing")
      session.io.out(`${isLoss ? warn("Warning:") : "Note:"} ${escapeLine(text)}\n`);
  }
  if (plan.kind === "nothing") return "unchanged";
  for (const line of offer.otherChanges ?? []) session.io.out(`${escapeLine(line)}\n`);
  if (!offer.yes && !(await confirm(interruptible, say))) return "declined";
  const startMs = session.clock.monotonicMs();
  await ensureNamespace(interruptible).catch((error: unknown) => {
    // A member of a team may not read the team's namespace object.
    if (!isApiError(error, "AlreadyExists", "Forbidden")) throw error;
  });
  return withLease(release.author, { ...offer, session }, async (context) => {
    const stored = await listReleases(context.session);
    if (versionOf(stored) !== versionOf(releases))
      throw new CommandError(
        "another deployment has changed the project, so the plan is outdated: run the command again",
      );
    if (plan.kind === "repair") {
      await takeBack(stored, context);
      return "unchanged";
    }
    const earlier = stored.map(({ content }) => content.objects);
    const { objects } = release.content;
    await addBackupKeys(withSignal(context.session, interrupt), { objects, earlier }, say);
    const final = (await offer.prepare?.(withSignal(context.session, interrupt))) ?? release;
    await offer.amend?.(context);
    const amended = offer.amend ? await listReleases(context.session) : stored;
    if (!(await runRelease(final, amended, context))) return "failed";
    const seconds = ((session.clock.monotonicMs() - startMs) / 1_000).toFixed(1);
    session.io.out(`${strong(good(`Release ${release.number} is live`))} after ${seconds} s.\n`);
    return "released";
  });
}

function planText({ heading, changes, notes }: ReleasePlan, { bad, good, warn }: Style): string {
  const lines = changes.flatMap(({ sign, title, details }) => [
    { "+": good, "-": bad, "~": warn }[sign](escapeLine(`  ${sign} ${title}`)),
    ...details.map((line) => escapeLine(`      ${line}`)),
  ]);
  return [escapeLine(heading), ...lines, ...notes.map(escapeLine), ""].join("\n");
}

export async function confirm({ io }: Session, say: ReleaseOffer["say"]): Promise<boolean> {
  const isAgreed = canAsk(io) && (await askYesOrNo("Continue?", io));
  if (!isAgreed)
    say(
      `Nothing was changed${canAsk(io) ? "." : ": there is no terminal for the question. To go ahead, add --yes"}`,
    );
  return isAgreed;
}

/** The session of `work` ends if the Lease is lost. `name` tells others who holds it. */
export async function withLease<T>(
  name: string,
  { session, say, interrupt, timeoutMs }: Omit<ReleaseContext, "checkLease">,
  work: (context: ReleaseContext) => Promise<T>,
): Promise<T> {
  const holder = `${name} (${randomUUID().slice(0, 8)})`;
  const lease = await DeployLease.acquire(session, { holder, say, signal: interrupt });
  const checkLease = (): void => lease.check();
  try {
    return await work({
      session: withSignal(session, lease.signal),
      say,
      interrupt,
      timeoutMs,
      checkLease,
    });
  } catch (error) {
    throw lease.signal.aborted ? lease.signal.reason : error;
  } finally {
    await lease.release();
  }
}

function versionOf(releases: readonly StoredRelease[]): string {
  return releases.map(({ resourceVersion }) => resourceVersion).join();
}
