/** Answers as text for a terminal. */
export {
  explanationText,
  type ExplanationView,
  incidentText,
  styleCommand,
  withOwnNamespace,
} from "./explanation-text.js";
export { createSecretMask, maskSecrets } from "./mask-secrets.js";
export { styleState, styleStatusWord } from "./style-state.js";
