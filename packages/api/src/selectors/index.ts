/** Label, field and node selectors. */
export {
  fieldTerms,
  NAME_FIELD,
  NAMESPACE_FIELD,
  parseFieldSelector,
  parseFieldSelectorWith,
  requiredValueOf,
  type SelectableField,
} from "./field-selector.js";
export type { Labels } from "./label-requirement.js";
export {
  type LabelMatcher,
  labelMatcher,
  matchesLabels,
  parseLabelSelector,
  selectorText,
} from "./label-selector.js";
export { matchesTerm } from "./node-selector.js";
export { parseLabelRequirements } from "./parse-label-requirements.js";
