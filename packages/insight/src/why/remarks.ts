/**
 * Findings that answer a question about one object, but that are no incident of the cluster: doubts,
 * and states that somebody has chosen. Pure.
 */
import type { Answer } from "./answer.ts";
import type { Facts } from "./facts.ts";

/** Turns a problem into a remark if all objects are being explained. */
export function remarkInSurvey(facts: Facts, answer: Answer): Answer {
  if (!facts.isSurvey) return answer;
  const { help: _help, ...remark } = answer;
  return { ...remark, isWell: true };
}

/** Marks a state that somebody has chosen, such as that of a cordoned node. */
export function asIntended(facts: Facts, answer: Answer): Answer {
  return remarkInSurvey(facts, { ...answer, isIntended: true });
}

/** Turns a problem into a remark that summaries name, because nothing shows that it does harm. */
export function asDoubt(answer: Answer): Answer {
  const { help: _help, causes, ...remark } = answer;
  return { ...remark, isWell: true, isDoubt: true, ...(causes && { causes: causes.map(asDoubt) }) };
}

/** The outermost doubts in the answers, each once. */
export function findDoubts(answers: readonly Answer[]): readonly Answer[] {
  const all = answers.flatMap((one) => (one.isDoubt ? one : findDoubts(one.causes ?? [])));
  const keyOf = ({ subject, about, text }: Answer) => `${subject?.namespace} ${about} ${text}`;
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}

/** The remarks about recent changes of ready pods. The latest change comes first. */
export function findNotes(answers: readonly Answer[]): readonly Answer[] {
  const all = answers.flatMap(({ causes = [] }) =>
    causes.filter((one) => one.changedAtMs !== undefined),
  );
  return all.toSorted((a, b) => (b.changedAtMs ?? 0) - (a.changedAtMs ?? 0));
}

/** The things that an answer about several objects never covers. */
export const NOT_EXAMINED =
  "the responses and most logs of ready pods, addresses in secrets and files, objects that seem unused, and single store members";
