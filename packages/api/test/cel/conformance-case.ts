/** Runs one case of CEL's conformance suite (@bufbuild/cel-spec) with our evaluator. */
import type { Type } from "@bufbuild/cel-spec/cel/expr/checked_pb.js";
import { Type_PrimitiveType, Type_WellKnownType } from "@bufbuild/cel-spec/cel/expr/checked_pb.js";
import type { SimpleTest } from "@bufbuild/cel-spec/cel/expr/conformance/test/simple_pb.js";
import type { Value as SpecValue } from "@bufbuild/cel-spec/cel/expr/value_pb.js";
import { getTestRegistry } from "@bufbuild/cel-spec/testdata/registry.js";
import { anyUnpack } from "@bufbuild/protobuf/wkt";
import { check } from "../../src/cel/language/checker.ts";
import { isEqual } from "../../src/cel/language/compare.ts";
import { programOf } from "../../src/cel/language/compile.ts";
import { type Environment, extend, type Variable } from "../../src/cel/language/environment.ts";
import type { Overload } from "../../src/cel/language/functions.ts";
import { BIND_MACRO, TWO_VARIABLE_MACROS } from "../../src/cel/language/macros.ts";
import { parse } from "../../src/cel/language/parser.ts";
import { ExpressionSyntaxError } from "../../src/cel/language/source-error.ts";
import { typeOf } from "../../src/cel/language/type-of.ts";
import {
  ANY,
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  NULL,
  nullable,
  opaqueType,
  STRING,
  structType,
  TIMESTAMP,
  typeOfType,
  typeParam,
  typeText,
  UINT,
} from "../../src/cel/language/types.ts";
import {
  CelError,
  isList,
  MapValue,
  PlainMap,
  TypeValue,
  Uint,
  type Value,
} from "../../src/cel/language/values.ts";
import { MATH } from "./math-library.ts";
import { OPTIONALS } from "../../src/cel/libraries/optionals.ts";
import { LATER_STRINGS, STRINGS } from "../../src/cel/libraries/strings.ts";
import { MAP_GROWTH } from "../../src/cel/standard/operators.ts";
import { STANDARD_ENVIRONMENT } from "../../src/cel/standard/standard-environment.ts";
import { ProtobufTypes } from "./protobuf-types.ts";

const REGISTRY = getTestRegistry();
const MESSAGES = new ProtobufTypes(REGISTRY);

const EXTENSIONS = [
  OPTIONALS,
  MATH,
  {
    functions: [...STRINGS, ...LATER_STRINGS, ...MAP_GROWTH],
    macros: [...TWO_VARIABLE_MACROS, BIND_MACRO],
  },
  { types: MESSAGES },
];
const ENVIRONMENT = EXTENSIONS.reduce<Environment>(extend, STANDARD_ENVIRONMENT);
const { types: TYPES } = ENVIRONMENT;

/** Describes the difference from the expected result; undefined if there is none. */
export function errorOf(test: SimpleTest): string | undefined {
  const { resultMatcher: expected } = test;
  const answer = evaluateCase(test);
  if (expected.case === "evalError" || expected.case === "anyEvalErrors")
    return answer.value instanceof CelError ? undefined : "no error";
  if (expected.case === "typedResult" && expected.value.deducedType) {
    const [wanted, got] = [typeText(typeFrom(expected.value.deducedType)), typeText(answer.type)];
    if (wanted !== got) return `type ${got} instead of ${wanted}`;
    if (test.checkOnly) return undefined;
  }
  const wanted = expected.case === "typedResult" ? expected.value.result : expected.value;
  const value = expected.case === undefined ? true : valueFrom(wanted as SpecValue);
  if (isSame(answer.value, value)) return undefined;
  return answer.value instanceof CelError ? answer.value.message : `another value`;
}

interface EvaluationResult {
  readonly value: Value;
  readonly type: CelType;
}

function evaluateCase(test: SimpleTest): EvaluationResult {
  const environment = environmentOf(test);
  try {
    const checked = check(parse(test.expr, environment.macros), environment);
    const [error] = test.disableCheck ? [] : checked.errors;
    if (error) return { value: new CelError(error.message), type: checked.type };
    const bindings = Object.entries(test.bindings).flatMap(([name, { kind }]) =>
      kind.case === "value" ? [[name, valueFrom(kind.value)] as const] : [],
    );
    const { value } = programOf(checked, environment).evaluate(Object.fromEntries(bindings));
    return { value, type: checked.type };
  } catch (error) {
    if (!(error instanceof ExpressionSyntaxError)) throw error;
    return { value: new CelError(error.message), type: DYN };
  }
}

function environmentOf({ typeEnv, container, disableMacros }: SimpleTest): Environment {
  const variables: Record<string, Variable> = {};
  for (const { name, declKind } of typeEnv)
    if (declKind.case === "ident" && declKind.value.type)
      variables[name] = { type: typeFrom(declKind.value.type) };
  const functions = typeEnv.flatMap(({ name, declKind }): readonly Overload[] =>
    declKind.case === "function"
      ? declKind.value.overloads.map(({ isInstanceFunction, params, resultType }) => ({
          name,
          isMember: isInstanceFunction,
          params: params.map(typeFrom),
          result: resultType ? typeFrom(resultType) : DYN,
          call: () => null,
          cost: () => 1,
          estimate: () => 1,
          size: undefined,
        }))
      : [],
  );
  const environment = extend(ENVIRONMENT, { variables, functions, container });
  return disableMacros ? { ...environment, macros: [] } : environment;
}

/** Compares values and types: `1` is not equal to `1.0`. */
function isSame(a: Value, b: Value): boolean {
  if (typeof a === "number" && typeof b === "number") return a === b || Object.is(a, b);
  if (isList(a) && isList(b))
    return a.length === b.length && a.every((item, i) => isSame(item, b[i] ?? null));
  if (a instanceof MapValue && b instanceof MapValue)
    return (
      a.size === b.size &&
      [...a.keys()].every((key) => isSame(a.get(key) ?? null, b.get(key) ?? null))
    );
  return typeOf(a).name === typeOf(b).name && isEqual(a, b);
}

function valueFrom({ kind }: SpecValue): Value {
  switch (kind.case) {
    case "nullValue":
    case undefined:
      return null;
    case "uint64Value":
      return new Uint(kind.value);
    case "listValue":
      return kind.value.values.map(valueFrom);
    case "mapValue":
      return PlainMap.of(
        kind.value.entries.map(
          ({ key, value }) =>
            [key ? valueFrom(key) : null, value ? valueFrom(value) : null] as const,
        ),
      );
    case "objectValue": {
      const inside = anyUnpack(kind.value, REGISTRY);
      return inside ? MESSAGES.valueOf(inside) : new CelError(kind.value.typeUrl);
    }
    case "typeValue":
      return new TypeValue(TYPES.find(kind.value) ?? structType(kind.value));
    case "enumValue":
      return BigInt(kind.value.value);
    default:
      return kind.value;
  }
}

const PRIMITIVES: ReadonlyMap<Type_PrimitiveType, CelType> = new Map([
  [Type_PrimitiveType.BOOL, BOOL],
  [Type_PrimitiveType.BYTES, BYTES],
  [Type_PrimitiveType.DOUBLE, DOUBLE],
  [Type_PrimitiveType.INT64, INT],
  [Type_PrimitiveType.STRING, STRING],
  [Type_PrimitiveType.UINT64, UINT],
]);
const WELL_KNOWN: ReadonlyMap<Type_WellKnownType, CelType> = new Map([
  [Type_WellKnownType.ANY, ANY],
  [Type_WellKnownType.DURATION, DURATION],
  [Type_WellKnownType.TIMESTAMP, TIMESTAMP],
]);

function typeFrom({ typeKind }: Type): CelType {
  const inner = (type: Type | undefined): CelType => (type ? typeFrom(type) : DYN);
  switch (typeKind.case) {
    case "null":
      return NULL;
    case "primitive":
      return PRIMITIVES.get(typeKind.value) ?? DYN;
    case "wrapper":
      return nullable(PRIMITIVES.get(typeKind.value) ?? DYN);
    case "wellKnown":
      return WELL_KNOWN.get(typeKind.value) ?? DYN;
    case "listType":
      return listOf(inner(typeKind.value.elemType));
    case "mapType":
      return mapOf(inner(typeKind.value.keyType), inner(typeKind.value.valueType));
    case "messageType":
      return TYPES.find(typeKind.value) ?? structType(typeKind.value);
    case "type":
      return typeOfType(inner(typeKind.value));
    case "typeParam":
      return typeParam(typeKind.value);
    case "abstractType":
      return opaqueType(typeKind.value.name, typeKind.value.parameterTypes.map(typeFrom));
    default:
      return DYN;
  }
}
