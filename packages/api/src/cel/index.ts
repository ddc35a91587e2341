/** CEL expressions, with the libraries of Kubernetes. */
export {
  compileAdmissionExpression,
  compileVariables,
  MAX_EXPRESSION_COST,
  createWriteEnvironment,
} from "./admission-expressions.js";
export {
  compileCondition,
  type CompiledExpression,
  compileExpression,
  type CompileOptions,
} from "./expression.js";
export { jsonOf, jsonValue } from "./json-values.js";
export { schemaTypes } from "./kind-types.js";
export { kubernetesEnvironment } from "./kubernetes-environment.js";
export { compile } from "./language/compile.js";
export { type Environment, extend } from "./language/environment.js";
export { estimateCost } from "./language/estimate.js";
export type { Overload } from "./language/functions.js";
export { CostExceeded, type Inputs } from "./language/run.js";
export { DYN, structType, typeText } from "./language/types.js";
export { CelError, isList, MapValue, Uint, type Value } from "./language/values.js";
export { AuthorizerValue, type Decide, ResourceCheck } from "./libraries/access-checks.js";
export { deviceSelectors, loadDeviceSelectors } from "./load-device-selectors.js";
export { toCheckedJson } from "./mutation-types.js";
export { type CompiledMutation, compileMutation, mutationEnvironment } from "./mutations.js";
