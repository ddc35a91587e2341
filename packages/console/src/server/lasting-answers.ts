/**
 * Caches answers that never change, such as those about the past. Pages request them at every
 * refresh.
 */
import { BoundedMap } from "@sagong/base";

/** Maximum number of answers. The least recently used ones are dropped. */
const MAX_ANSWERS = 1_000;

export class AnswerCache {
  readonly #answers = new BoundedMap<string, Promise<unknown>>(MAX_ANSWERS);

  /**
   * Returns the known answer, or reads it. `question` must determine the answer and its type. An answer is not kept if
   * reading fails, or if `isLasting` returns false.
   */
  get<T>(
    question: readonly unknown[],
    read: () => Promise<T>,
    isLasting: (answer: T) => boolean = () => true,
  ): Promise<T> {
    const key = JSON.stringify(question);
    const known = this.#answers.get(key) as Promise<T> | undefined; // The question determines the type.
    const answer = known ?? read();
    this.#answers.set(key, answer);
    if (known) return known;
    const drop = (): void => {
      if (this.#answers.get(key) === answer) this.#answers.delete(key);
    };
    // The caller gets the error.
    answer.then((found) => isLasting(found) || drop(), drop);
    return answer;
  }
}
