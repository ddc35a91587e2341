/** 64-bit integers. An overflow is an error. */
import { CelError, Uint, type Value } from "../language/values.ts";

const INT_END = 1n << 63n;
const UINT_END = 1n << 64n;

export function checkedInt(value: bigint): bigint | CelError {
  return value < INT_END && value >= -INT_END ? value : new CelError("integer overflow");
}

export function checkedUint(value: bigint): Uint | CelError {
  return value >= 0n && value < UINT_END
    ? new Uint(value)
    : new CelError("unsigned integer overflow");
}

/** Rounds towards zero. An error if the value is out of range. */
export function intOfDouble(value: number): Value {
  if (!(value > -(2 ** 63) && value < 2 ** 63)) return new CelError("integer overflow");
  return BigInt(Math.trunc(value));
}

export function uintOfDouble(value: number): Value {
  if (!(value >= 0 && value < 2 ** 64)) return new CelError("unsigned integer overflow");
  return new Uint(BigInt(Math.trunc(value)));
}
