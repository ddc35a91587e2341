/** The reasons for an object's state. Pure. */
export {
  allHelp,
  type Answer,
  type AnswerSubject,
  firstCause,
  isChange,
  withoutHelp,
} from "./answer.js";
export { amountText } from "./placement/amount-text.js";
export type { NodeFit } from "./placement/check-placement.js";
export { parsePortHolder } from "./pods/port-help.js";
export { mergeSimilarAnswers } from "./similar-answers.js";
export type { UrlQuestion } from "./explain-url.js";
export { type Manager, managerOf, managerText } from "./owners/manager-of.js";
export { findDoubts, findNotes, NOT_EXAMINED } from "./remarks.js";
