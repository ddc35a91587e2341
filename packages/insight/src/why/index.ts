/** The reasons for an object's state. Pure. */
export {
  allHelp,
  type Answer,
  type AnswerSubject,
  firstCause,
  isChange,
  withoutHelp,
} from "./answer.ts";
export { amountText } from "./placement/amount-text.ts";
export { mergeSimilarAnswers } from "./similar-answers.ts";
export type { UrlQuestion } from "./explain-url.ts";
export { type Manager, managerOf, managerText } from "./owners/manager-of.ts";
export { findDoubts, findNotes, NOT_EXAMINED } from "./remarks.ts";
