/** Derives the state of an object from the answer of `why`. Pure. */
import { type Answer, isChange } from "../why/answer.ts";
import type { ObjectState } from "./row-state.ts";

/** Corrects the state of a row by the answer about its object. */
export function withAnswer(
  state: ObjectState | undefined,
  answer: Answer | undefined,
): ObjectState | undefined {
  if (!answer || answer.isWell || answer.isIntended) return state;
  return isTransient(answer) && state !== "failing" ? "progressing" : "failing";
}

/** Whether all causes of a problem are expected to end without help. */
export function isTransient(answer: Answer): boolean {
  // The change that began a rollout is no problem of its own.
  const causes = (answer.causes ?? []).filter((one) => !one.isWell && !isChange(one));
  return answer.isTransient ?? (causes.length > 0 && causes.every(isTransient));
}
