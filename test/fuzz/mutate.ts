/** Damages valid input: single bytes, length fields, whole parts, and words of the format. */
import type { Dice } from "./dice.ts";

/** Repeating a part may grow an input to at most this size. */
const GROWN_BYTES_MAX = 256 * 1024;
const EDGE_BYTES = [0, 1, 0x7f, 0x80, 0xff];
const EDGE_NUMBERS = [0, 1, 0xff, 0xffff, 0x10000, 0xffffff, 0x7fffffff, 0x80000000, 0xffffffff];

/** Returns a copy with up to four changes. A quarter of the inputs stay as they are. */
export function mutate(
  dice: Dice,
  valid: Uint8Array | string,
  words: readonly string[] = [],
): Buffer {
  let bytes: Buffer = Buffer.from(valid);
  for (let left = dice.pick([0, 0, 1, 1, 1, 2, 2, 4]); left > 0; left--) {
    bytes = dice.oneIn(60) ? repeatParts(dice, bytes) : changeOnce(dice, bytes, words);
  }
  return bytes;
}

/** Changes one to four bytes in place, so that all offsets stay valid. */
export function overwrite(
  dice: Dice,
  bytes: Buffer,
  at: number = dice.below(bytes.length),
): Buffer {
  const old = bytes[at] ?? 0;
  const number = Buffer.alloc(4);
  number.writeUInt32BE(dice.pick(EDGE_NUMBERS));
  const change = dice.choose<Uint8Array>(
    () => Buffer.of(old ^ (1 << dice.below(8))),
    () => Buffer.of(old + dice.pick([-2, -1, 1, 2])),
    () => Buffer.of(dice.pick(EDGE_BYTES)),
    () => dice.bytes(1),
    () => (dice.oneIn(2) ? number : number.reverse()),
  );
  if (at < bytes.length) bytes.set(change.subarray(0, bytes.length - at), at);
  return bytes;
}

function changeOnce(dice: Dice, bytes: Buffer, words: readonly string[]): Buffer {
  const at = dice.below(bytes.length + 1);
  const replace = (length: number, by: Uint8Array): Buffer =>
    Buffer.concat([bytes.subarray(0, at), by, bytes.subarray(at + length)]);
  const word = (): Buffer => (words.length > 0 ? Buffer.from(dice.pick(words)) : dice.bytes(2));
  const from = dice.below(bytes.length);
  return dice.choose(
    () => overwrite(dice, bytes),
    () => overwrite(dice, bytes),
    () => replace(0, word()),
    () => replace(dice.below(4), word()),
    () => replace(1 + dice.size(600), Buffer.alloc(0)),
    () => replace(0, bytes.subarray(from, from + dice.size(1_100))),
    () => (dice.oneIn(3) ? bytes.subarray(0, at) : replace(1, Buffer.alloc(0))),
  );
}

/** Repeats two parts equally often. This makes long lists, and deep nesting if they are brackets. */
function repeatParts(dice: Dice, bytes: Buffer): Buffer {
  const a = dice.below(bytes.length);
  const b = a + 1 + dice.size(60);
  const c = b + dice.size(60);
  const d = c + dice.below(4);
  const times = Math.min(dice.pick([30, 300, 3_000, 100_000]), GROWN_BYTES_MAX / (b - a + d - c));
  const repeat = (from: number, to: number): Buffer =>
    Buffer.from(bytes.toString("latin1", from, to).repeat(times), "latin1");
  const parts = [bytes.subarray(0, a), repeat(a, b), bytes.subarray(b, c), repeat(c, d)];
  return Buffer.concat([...parts, bytes.subarray(d)]);
}

/**
 * Nests `inner` between repeated `before` and `after`, at times deep enough to overflow any stack.
 */
export function nest(
  dice: Dice,
  [before, after]: readonly [string, string],
  inner: string,
): string {
  const depth = dice.pick([12, 40, 99, 240, 999, 1_001, 20_000]);
  return before.repeat(depth) + inner + after.repeat(depth);
}
