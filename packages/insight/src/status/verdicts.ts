/** The states that the answers of `why` give to objects. Pure. */
import { withAnswer } from "../state/answer-state.ts";
import type { ObjectState } from "../state/row-state.ts";
import { type Answer, type AnswerSubject, isChange } from "../why/answer.ts";

/** The states of objects with problems: by type, and then by `namespace/name`. */
export type Verdicts = ReadonlyMap<string, ReadonlyMap<string, ObjectState>>;

export function collectVerdicts(answers: readonly Answer[]): Verdicts {
  const verdicts = new Map<string, Map<string, ObjectState>>();
  const visit = (answer: Answer): void => {
    const { subject, alike = [], causes = [], isWell, isGuess } = answer;
    if (isWell || isGuess || isChange(answer)) return;
    const state = withAnswer(undefined, answer);
    if (subject && state) {
      const states = verdicts.getOrInsertComputed(subject.type, () => new Map());
      for (const name of [subject.name, ...alike.map((one) => one.slice(one.indexOf("/") + 1))]) {
        const key = verdictKey({ ...subject, name });
        if (states.get(key) !== "failing") states.set(key, state);
      }
    }
    causes.forEach(visit);
  };
  answers.forEach(visit);
  return verdicts;
}

export function verdictKey({ namespace = "", name }: Omit<AnswerSubject, "type">): string {
  return `${namespace}/${name}`;
}
