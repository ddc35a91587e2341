/**
 * The variables and the cost limit of admission expressions, which appear in policies and in
 * webhook match conditions (k8s.io/apiserver, plugin/cel/compile.go and apis/cel/config.go).
 */
import { createTypeProvider } from "./declared-types.ts";
import { type CompiledExpression, compileExpression, kubernetesEnvironment } from "./expression.ts";
import {
  combineTypeProviders,
  type Environment,
  extend,
  type TypeProvider,
} from "./language/environment.ts";
import { type CelType, DYN, structType } from "./language/types.ts";
import { ACCESS_CHECKS, AUTHORIZER_TYPE, RESOURCE_CHECK_TYPE } from "./libraries/access-checks.ts";

/** Maximum cost of one expression (PerCallLimit). */
export const MAX_EXPRESSION_COST = 1_000_000;

const REQUEST = "kubernetes.AdmissionRequest";
const NAMESPACE = "kubernetes.Namespace";
const VARIABLES = "kubernetes.variables";
const BASE_TYPES = createTypeProvider({
  [REQUEST]: {
    kind: "kubernetes.GroupVersionKind",
    resource: "kubernetes.GroupVersionResource",
    subResource: "string",
    requestKind: "kubernetes.GroupVersionKind",
    requestResource: "kubernetes.GroupVersionResource",
    requestSubResource: "string",
    name: "string",
    namespace: "string",
    operation: "string",
    userInfo: "kubernetes.UserInfo",
    dryRun: "bool",
    options: "dyn",
  },
  "kubernetes.GroupVersionKind": { group: "string", version: "string", kind: "string" },
  "kubernetes.GroupVersionResource": { group: "string", version: "string", resource: "string" },
  "kubernetes.UserInfo": {
    username: "string",
    uid: "string",
    groups: "list<string>",
    extra: "map<string, list<string>>",
  },
  [NAMESPACE]: {
    metadata: "kubernetes.NamespaceMetadata",
    spec: "kubernetes.NamespaceSpec",
    status: "kubernetes.NamespaceStatus",
  },
  "kubernetes.NamespaceMetadata": {
    name: "string",
    generateName: "string",
    namespace: "string",
    labels: "map<string, string>",
    annotations: "map<string, string>",
    UID: "string",
    creationTimestamp: "timestamp",
    deletionGracePeriodSeconds: "int",
    deletionTimestamp: "timestamp",
    generation: "int",
    resourceVersion: "string",
    finalizers: "list<string>",
  },
  "kubernetes.NamespaceSpec": { finalizers: "list<string>" },
  "kubernetes.NamespaceStatus": { conditions: "list<dyn>", phase: "string" },
});

export interface WriteEnvironmentOptions {
  readonly hasParams: boolean;
  /** Type of the objects. Default: any. */
  readonly object?: CelType;
  readonly params?: CelType;
  /** Provides these types, and others that expressions can create. */
  readonly types?: TypeProvider;
}

export function createWriteEnvironment(known: WriteEnvironmentOptions): Environment {
  const { hasParams, object = DYN, params = DYN, types } = known;
  return extend(kubernetesEnvironment(), {
    functions: ACCESS_CHECKS,
    types: types ? combineTypeProviders(BASE_TYPES, types) : BASE_TYPES,
    variables: {
      object: { type: object },
      oldObject: { type: object },
      request: { type: structType(REQUEST) },
      namespaceObject: { type: structType(NAMESPACE) },
      authorizer: { type: AUTHORIZER_TYPE },
      "authorizer.requestResource": { type: RESOURCE_CHECK_TYPE },
      ...(hasParams ? { params: { type: params } } : {}),
    },
  });
}

export interface NamedExpression {
  readonly name: string;
  readonly expression: string;
}

export interface ComposedEnvironment {
  /** Provides the object types, and other types that expressions can create. */
  readonly environment: Environment;
  readonly variables: ReadonlyMap<string, CompiledExpression>;
}

/** Compiles the variables in order. Each can use the ones before it. */
export function compileVariables(
  base: Environment,
  expressions: readonly NamedExpression[],
): ComposedEnvironment {
  const variables = new Map<string, CompiledExpression>();
  const fields = new Map<string, CelType>();
  const types = combineTypeProviders(base.types, {
    ...base.types,
    find: (name) => (name === VARIABLES ? structType(VARIABLES) : undefined),
    fieldType: (type, field) => (type === VARIABLES ? fields.get(field) : undefined),
  });
  const environment = extend(base, {
    types,
    variables: { variables: { type: structType(VARIABLES) } },
  });
  for (const { name, expression } of expressions) {
    const compiled = compileAdmissionExpression(expression, ["dyn"], environment);
    variables.set(name, compiled);
    fields.set(name, "error" in compiled ? DYN : compiled.program.checked.type);
  }
  return { environment, variables };
}

/** Compiles an expression. `types` are the allowed result types, by their CEL names. */
export function compileAdmissionExpression(
  text: string,
  types: readonly string[],
  environment: Environment,
): CompiledExpression {
  return compileExpression(text, types, { environment, maxCost: MAX_EXPRESSION_COST });
}
