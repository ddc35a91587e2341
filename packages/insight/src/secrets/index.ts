/** Hides the values of Secrets, and other credentials, in reports. */
export { AnswerMask } from "./answer-mask.js";
export { PLACEHOLDER } from "./credential-filter.js";
