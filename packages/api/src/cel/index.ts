/** CEL expressions, with the libraries of Kubernetes. */
export {
  compileAdmissionExpression,
  compileVariables,
  MAX_EXPRESSION_COST,
  createWriteEnvironment,
} from "./admission-expressions.ts";
export {
  compileCondition,
  type CompiledExpression,
  compileExpression,
  type CompileOptions,
} from "./expression.ts";
export { jsonOf, jsonValue } from "./json-values.ts";
export { schemaTypes } from "./kind-types.ts";
export { kubernetesEnvironment } from "./kubernetes-environment.ts";
export { compile } from "./language/compile.ts";
export { type Environment, extend } from "./language/environment.ts";
export { estimateCost } from "./language/estimate.ts";
export type { Overload } from "./language/functions.ts";
export { CostExceeded, type Inputs } from "./language/run.ts";
export { DYN, structType, typeText } from "./language/types.ts";
export { CelError, isList, MapValue, Uint, type Value } from "./language/values.ts";
export { AuthorizerValue, type Decide, ResourceCheck } from "./libraries/access-checks.ts";
export { deviceSelectors, loadDeviceSelectors } from "./load-device-selectors.ts";
export { toCheckedJson } from "./mutation-types.ts";
export { type CompiledMutation, compileMutation, mutationEnvironment } from "./mutations.ts";
