/** Answers as text for a terminal. */
export {
  explanationText,
  type ExplanationView,
  incidentText,
  styleCommand,
  withOwnNamespace,
} from "./explanation-text.ts";
export { styleState, styleStatusWord } from "./style-state.ts";
