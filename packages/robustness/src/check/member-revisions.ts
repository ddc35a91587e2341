/**
 * The revisions that one member reports. Serializable reads and watches may be old, but they are
 * never older than an earlier answer of the same member.
 *
 * Verified, `member-monotonic`: the revision in an answer is at least that of every answer and
 * watch response that the member had given before the call. Restarts make no difference.
 * Not verified: members whose disks have lost synced data; calls whose member is not known.
 */
import { ANY_MEMBER, type History, type Violation } from "../history/history.ts";
import type { CheckContext } from "./check-context.ts";
import { describeOperation } from "./describe-operation.ts";
import { describeWatch } from "./watch/watch-batches.ts";

interface Answer {
  readonly member: string;
  /** The moments of the request and of the answer (H1). */
  readonly calledAt: number;
  readonly returnedAt: number;
  readonly returnedMs: number;
  readonly revision: number;
  readonly describe: () => string;
}

/** Returns at most one violation for each member. */
export function checkMemberRevisions(
  history: History,
  { damagedMembers = [] }: Pick<CheckContext, "damagedMembers"> = {},
): readonly Violation[] {
  const answers = answersOf(history);
  const members = new Set(answers.map(({ member }) => member));
  for (const member of [ANY_MEMBER, ...damagedMembers]) members.delete(member);
  return [...members].flatMap((name) =>
    checkMember(answers.filter(({ member }) => member === name)),
  );
}

function checkMember(answers: readonly Answer[]): readonly Violation[] {
  const byReturn = answers.toSorted((a, b) => a.returnedAt - b.returnedAt);
  let newest: Answer | undefined;
  let next = 0;
  for (const answer of answers.toSorted((a, b) => a.calledAt - b.calledAt)) {
    for (
      let one = byReturn[next];
      one && one.returnedAt < answer.calledAt;
      one = byReturn[++next]
    ) {
      if (!newest || one.revision > newest.revision) newest = one;
    }
    if (!newest || answer.revision >= newest.revision) continue;
    const text =
      `${answer.member} went back from revision ${newest.revision} to ${answer.revision}:` +
      `\n    ${newest.describe()}\n    ${answer.describe()}`;
    return [{ guarantee: "member-monotonic", text, atMs: answer.returnedMs }];
  }
  return [];
}

function answersOf({ operations, watches }: History): readonly Answer[] {
  const answers: Answer[] = [];
  for (const operation of operations) {
    const { member, calledAt, returnedAt, returnedMs, outcome } = operation;
    if (outcome.kind !== "answered" || returnedAt === undefined || returnedMs === undefined)
      continue;
    const { revision } = outcome.response;
    const describe = (): string => describeOperation(operation);
    answers.push({ member, calledAt, returnedAt, returnedMs, revision, describe });
  }
  for (const watch of watches) {
    const { member, createdAt = 0 } = watch;
    for (const { at, atMs, headerRevision: revision, created } of watch.responses) {
      // Only the first response answers the request. Later responses may carry older events.
      const calledAt = created ? createdAt : 0;
      const describe = (): string => `[${at}] ${describeWatch(watch)} told of revision ${revision}`;
      answers.push({ member, calledAt, returnedAt: at, returnedMs: atMs, revision, describe });
    }
  }
  return answers;
}
