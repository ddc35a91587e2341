/** CEL as in its specification, without extensions. */
import { type Environment, extend, NO_TYPES, type TypeProvider } from "../language/environment.ts";
import { STANDARD_MACROS } from "../language/macros.ts";
import {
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
  optionalOf,
  STRING,
  TIMESTAMP,
  TYPE,
  UINT,
} from "../language/types.ts";
import { CONVERSIONS } from "./conversions.ts";
import { OPERATORS } from "./operators.ts";
import { TEXT_FUNCTIONS } from "./text-functions.ts";
import { TIME_FUNCTIONS } from "./time-functions.ts";

const NAMED_TYPES: readonly CelType[] = [
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  INT,
  listOf(DYN),
  mapOf(DYN, DYN),
  NULL,
  optionalOf(DYN),
  STRING,
  TIMESTAMP,
  TYPE,
  UINT,
];
const TYPES_BY_NAME: ReadonlyMap<string, CelType> = new Map(
  NAMED_TYPES.map((type) => [type.name, type]),
);

/** Types that every expression can name: `type(a) == int`. */
const STANDARD_TYPES: TypeProvider = { ...NO_TYPES, find: (name) => TYPES_BY_NAME.get(name) };

export const STANDARD_ENVIRONMENT: Environment = extend(undefined, {
  functions: [...OPERATORS, ...CONVERSIONS, ...TEXT_FUNCTIONS, ...TIME_FUNCTIONS],
  macros: STANDARD_MACROS,
  types: STANDARD_TYPES,
});
