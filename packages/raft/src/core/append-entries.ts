/**
 * The follower's side of replication (§5.3). Accepts a leader's entries if both logs agree up to
 * the preceding entry.
 */
import type { RaftLog } from "./log.ts";
import type { Append, AppendResponse } from "./message.ts";
import type { LogIndex, NodeId, Term } from "./types.ts";

interface AppendReceiver {
  readonly id: NodeId;
  readonly term: Term;
  readonly log: RaftLog;
}

/**
 * Appends the leader's entries and returns the response. The response confirms that the entries are
 * on disk, so the caller must sync before it sends the response.
 */
export function handleAppendEntries(follower: AppendReceiver, message: Append): AppendResponse {
  const { log } = follower;
  const { prevIndex, prevTerm, entries } = message;
  // An old message: everything it could confirm is already committed here.
  if (prevIndex < log.committed) return successResponse(follower, message.from, log.committed);
  if (log.termAt(prevIndex) !== prevTerm) {
    const hint = log.findConflict(prevIndex, prevTerm);
    return {
      from: follower.id,
      to: message.from,
      term: follower.term,
      kind: "append-response",
      index: prevIndex,
      rejected: true,
      hintIndex: hint.index,
      hintTerm: hint.term,
    };
  }
  log.merge(entries);
  const last = prevIndex + entries.length;
  log.commitTo(Math.min(message.commit, last));
  return successResponse(follower, message.from, last);
}

/**
 * Commits up to the index in a heartbeat. This is safe only if our log has an entry from the
 * leader's own term, because the logs then agree up to that entry (§5.3, Log Matching). The
 * leader's `match` is no proof: if a member's disk was replaced with an older copy, its entries may
 * differ from the ones it acknowledged.
 */
export function commitFromHeartbeat(
  { log, term }: Pick<AppendReceiver, "log" | "term">,
  commit: LogIndex,
): void {
  if (log.lastTerm === term) log.commitTo(Math.min(commit, log.lastIndex));
}

/** The response that confirms that this member's log agrees with the leader's up to `index`. */
export function successResponse(
  { id, term }: Pick<AppendReceiver, "id" | "term">,
  to: NodeId,
  index: LogIndex,
): AppendResponse {
  return {
    from: id,
    to,
    term,
    kind: "append-response",
    index,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  };
}
