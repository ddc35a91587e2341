/** Label, field and node selectors. */
export {
  fieldTerms,
  NAME_FIELD,
  NAMESPACE_FIELD,
  parseFieldSelectorWith,
  requiredValueOf,
  type SelectableField,
} from "./field-selector.ts";
export type { Labels } from "./label-requirement.ts";
export {
  type LabelMatcher,
  labelMatcher,
  matchesLabels,
  parseLabelSelector,
  selectorText,
} from "./label-selector.ts";
export { matchesTerm } from "./node-selector.ts";
export { parseLabelRequirements } from "./parse-label-requirements.ts";
