/** Compares the answers of `why` before and after a change. Pure. */
import type { Answer } from "../../why/answer.ts";

export interface Break extends Answer {
  /**
   * Whether data goes with the change: a claim, volume or snapshot, the backups of a node, or the
   * fields of a custom object. An ephemeral volume also has `isIntended`.
   */
  readonly isLoss?: boolean;
}

export interface ProblemChanges {
  /**
   * Problems that the change would newly cause: of objects that work now or are new, and of broken
   * objects if another field is then at fault. With `isGuess`, it depends on a new program.
   */
  readonly breaks: readonly Break[];
  /** Problems that the change would end, as they are explained today. */
  readonly repairs: readonly Answer[];
}

export function compareProblems(
  before: readonly Answer[],
  after: readonly Answer[],
): ProblemChanges {
  const [old, now] = [problemsBySubject(before), problemsBySubject(after)];
  const isNew = (key: string, { field }: Answer): boolean =>
    !old.has(key) || (field !== undefined && field !== old.get(key)?.field);
  return {
    breaks: [...now].flatMap(([key, answer]) => (isNew(key, answer) ? answer : [])),
    repairs: [...old].flatMap(([key, answer]) => (now.has(key) ? [] : answer)),
  };
}

/** Replaces the causes about these objects, for which the fork knows more than `why`. */
export function withKnownCauses(answer: Answer, known: readonly Answer[]): Answer {
  const better = known.find(({ about, alike = [] }) => [about, ...alike].includes(answer.about));
  if (better) return { ...better, ...(answer.subject && { subject: answer.subject }) };
  const { causes } = answer;
  return causes ? { ...answer, causes: causes.map((one) => withKnownCauses(one, known)) } : answer;
}

function problemsBySubject(answers: readonly Answer[]): ReadonlyMap<string, Answer> {
  const problems = answers.filter(({ isWell }) => !isWell);
  return new Map(problems.map((one) => [`${one.subject?.namespace ?? ""} ${one.about}`, one]));
}
