/** Lets `sagong logs` read the kept lines of a pod that no longer exists. */
import { humanDuration } from "@sagong/api/meta";
import { findDeletedPod } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";

/**
 * Returns a session in which the pod has its last state, and says so on stderr. Undefined if the
 * history does not know the pod.
 */
export async function openDeletedPodSession(
  session: Session,
  name: string,
): Promise<Session | undefined> {
  const deleted = await findDeletedPod(session, { namespace: session.namespace, name });
  if (!deleted) return undefined;
  const agoMs = Math.max(0, session.clock.wallMs() - deleted.deletedAtMs);
  const when = Number.isNaN(agoMs) ? "" : ` ${humanDuration(agoMs)} ago`;
  session.io.err(`pod/${name} was deleted${when}. These are the last lines that its node kept.\n`);
  return { ...session, calls: deleted.last.calls.withoutWarnings() };
}
