/** An unsigned 64-bit number and its two 32-bit halves, from which protobuf's varints are built. */
export interface Uint64Halves {
  readonly value: bigint;
  readonly low: number;
  readonly high: number;
}

export function halvesOf(value: bigint): Uint64Halves {
  return { value, low: Number(value & 0xffffffffn), high: Number(value >> 32n) };
}
