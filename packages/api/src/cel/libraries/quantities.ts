/** `quantity("10Gi")`, with its methods (k8s.io/apiserver/pkg/cel/library/quantity.go). */
import { QUANTITY_ERROR, parseQuantity } from "../../meta/quantity.ts";
import {
  declareFunction,
  declareMethod,
  type Overload,
  READS_FIRST,
} from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { CelError, OpaqueValue, type Value } from "../language/values.ts";
import { checkedInt } from "../standard/integers.ts";

const NANO = 1_000_000_000n;
const TYPE = opaqueType("kubernetes.Quantity");

export class Quantity extends OpaqueValue {
  readonly type: CelType = TYPE;
  readonly nano: bigint;

  constructor(nano: bigint) {
    super();
    this.nano = nano;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Quantity && other.nano === this.nano;
  }
}

export function quantityOf(text: string): Quantity | CelError {
  const nano = parseQuantity(text);
  return nano === undefined ? new CelError(QUANTITY_ERROR) : new Quantity(nano);
}

export const QUANTITIES: readonly Overload[] = [
  declareFunction("quantity(string): kubernetes.Quantity", quantityOf, READS_FIRST),
  declareFunction(
    "isQuantity(string): bool",
    (text: string) => parseQuantity(text) !== undefined,
    READS_FIRST,
  ),
  // Kubernetes documents `sign` as a method, but implements it only as a function.
  declareFunction("sign(kubernetes.Quantity): int", ({ nano }: Quantity) => signOf(nano)),
  declareMethod("kubernetes.Quantity.sign(): int", ({ nano }: Quantity) => signOf(nano)),
  declareMethod("kubernetes.Quantity.isInteger(): bool", ({ nano }: Quantity) => isInt(nano)),
  declareMethod("kubernetes.Quantity.asInteger(): int", ({ nano }: Quantity) =>
    isInt(nano) ? nano / NANO : new CelError("cannot convert value to integer"),
  ),
  declareMethod(
    "kubernetes.Quantity.asApproximateFloat(): double",
    ({ nano }: Quantity) => Number(nano) / Number(NANO),
  ),
  declareMethod(
    "kubernetes.Quantity.isGreaterThan(kubernetes.Quantity): bool",
    (...both: QuantityPair) => compare(...both) > 0n,
  ),
  declareMethod(
    "kubernetes.Quantity.isLessThan(kubernetes.Quantity): bool",
    (...both: QuantityPair) => compare(...both) < 0n,
  ),
  declareMethod("kubernetes.Quantity.compareTo(kubernetes.Quantity): int", compare),
  ...(["kubernetes.Quantity", "int"] as const).flatMap((other) => [
    declareMethod(
      `kubernetes.Quantity.add(${other}): kubernetes.Quantity`,
      (a: Quantity, b: Value) => new Quantity(a.nano + nanoOf(b)),
    ),
    declareMethod(
      `kubernetes.Quantity.sub(${other}): kubernetes.Quantity`,
      (a: Quantity, b: Value) => new Quantity(a.nano - nanoOf(b)),
    ),
  ]),
];

type QuantityPair = readonly [Quantity, Quantity];

function compare(a: Quantity, b: Quantity): bigint {
  return signOf(a.nano - b.nano);
}

function nanoOf(value: Value): bigint {
  if (value instanceof Quantity) return value.nano;
  return typeof value === "bigint" ? value * NANO : 0n;
}

function isInt(nano: bigint): boolean {
  return nano % NANO === 0n && typeof checkedInt(nano / NANO) === "bigint";
}

function signOf(value: bigint): bigint {
  return value < 0n ? -1n : value > 0n ? 1n : 0n;
}
