/** Hides the values of Secrets, and other credentials, in reports. */
export { AnswerMask } from "./answer-mask.ts";
export { PLACEHOLDER } from "./credential-filter.ts";
