/**
 * Decides whether a member without data may take part. Its folder may be new or may have been
 * emptied. In the second case, the member has forgotten votes and acknowledgements that others rely
 * on. It cannot distinguish the two cases, so it asks the others.
 *
 * B1 a group without any entry has nothing to lose. It begins when all members have confirmed that
 *    they have no data. After a wait, a majority is enough: each entry that could be committed
 *    would be in the log of one of these members.
 * B2 if there are entries, the member begins when every other member has answered, at the furthest
 *    point of all answers (raft/core/rejoin-after-disk-loss.ts, with the proof). The member then
 *    does no harm, whatever it has forgotten. Whether others know the member only affects the
 *    message to the operator.
 * B3 with only one other member, it begins at once, whatever it has forgotten. Both are needed for
 *    a majority, so the other one has all committed entries, and does not vote for a log without
 *    them. The new member does not vote in a term that existed before. It must not wait for the
 *    data, because the other one cannot become leader without it.
 * B4 B2 needs a majority that has its data. Otherwise the member waits, because nobody knows what
 *    is lost.
 * B5 a single answer that the member was removed is enough: it refers to a committed change, and an
 *    id is never used again.
 * B6 once there has been an election, B1 and B2 need a second answer of every member, to a question
 *    that was sent after all first answers. The point covers both rounds. A leader may commit an entry
 *    after one member's answer, and lose it in a crash before its own answer.
 * B7 the member takes the history of the others (history.ts), and waits while they have different ones.
 *
 * This check cannot recognise one case: a majority has no data (some members were emptied, others
 * never started), and the members with data are silent. That looks like a new group. It refuses those
 * members when they return (history.ts).
 */
import { furthestLogPoint, type LogPosition, majorityOf } from "@sagong/raft";
import type { History } from "../gen/store.ts";
import { EMPTY_HISTORY, findConflict, mergeHistories } from "./history.ts";

export type BootstrapAnswer =
  /** The peer gave no usable answer. `why` is used in messages. */
  | { readonly kind: "silent"; readonly why: string }
  /** The other member has no data, either. */
  | { readonly kind: "new" }
  /** The member that asks was removed from the group. */
  | { readonly kind: "removed" }
  | {
      readonly kind: "begun";
      readonly point: LogPosition;
      /** The member that asks has published client URLs before. */
      readonly knowsMember: boolean;
      /** Missing in the answer of version 0.3.0. */
      readonly history?: History | undefined;
    };

export interface BootstrapInput {
  /** The answer of every other member, by name. */
  readonly answers: ReadonlyMap<string, BootstrapAnswer>;
  /** The operator has specified that the member should get its data from its peers. */
  readonly mayHaveBegun: boolean;
  /** Members that start at the same time have had time to answer. */
  readonly hasWaited: boolean;
  /** The result of the first round, if `answers` are those of the second (B6). */
  readonly firstPoint?: LogPosition | undefined;
}

type BootstrapDecision =
  | { readonly kind: "begin"; readonly point: LogPosition }
  /** The first round is complete, and the second must begin (B6). */
  | { readonly kind: "ask-again"; readonly point: LogPosition }
  /** The member has taken part before. */
  | { readonly kind: "refuse" }
  /** The member no longer belongs to the group. */
  | { readonly kind: "leave" }
  | { readonly kind: "wait"; readonly for: string };

export function decideBootstrap(question: BootstrapInput): BootstrapDecision {
  const { answers, mayHaveBegun, hasWaited, firstPoint } = question;
  const silent: string[] = [];
  const points: LogPosition[] = [];
  let isKnown = false;
  for (const [name, answer] of answers) {
    if (answer.kind === "removed") return { kind: "leave" };
    if (answer.kind === "silent") silent.push(`${name} (${answer.why})`);
    if (answer.kind !== "begun") continue;
    points.push(answer.point);
    isKnown ||= answer.knowsMember;
  }
  const majority = majorityOf(answers.size + 1);
  const point = furthestLogPoint(firstPoint ? [...points, firstPoint] : points);
  const isFinal = firstPoint !== undefined || point.term === 0;
  const afterAllAnswers = { kind: isFinal ? "begin" : "ask-again", point } as const;
  if (point.lastIndex === 0) {
    if (silent.length === 0) return afterAllAnswers;
    if (hasWaited && answers.size - silent.length + 1 >= majority) return { kind: "begin", point };
    return { kind: "wait", for: silent.join(", ") };
  }
  if (isKnown && !mayHaveBegun) return { kind: "refuse" };
  if (commonHistory(answers) === undefined) {
    return {
      kind: "wait",
      for: "the other members, which have different histories: see their logs",
    };
  }
  if (answers.size === 1) {
    return { kind: "begin", point: { term: point.term, lastTerm: 0, lastIndex: 0 } };
  }
  if (silent.length > 0) return { kind: "wait", for: silent.join(", ") };
  if (points.length >= majority) return afterAllAnswers;
  return {
    kind: "wait",
    for: `the data of ${majority - points.length} more members: only ${points.length} of ${answers.size + 1} have theirs`,
  };
}

/** Returns undefined if the members that have data refuse each other. */
export function commonHistory(answers: BootstrapInput["answers"]): History | undefined {
  let common: History | undefined;
  for (const answer of answers.values()) {
    if (answer.kind !== "begun") continue;
    const { history = EMPTY_HISTORY } = answer;
    if (common && findConflict(common, history) !== undefined) return undefined;
    common = common ? mergeHistories(common, history) : history;
  }
  return common ?? EMPTY_HISTORY;
}
