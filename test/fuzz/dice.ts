/** Random choices from a seed. */
import { RandomPicker as BasicDice } from "@sagong/base/testing";

export class Dice extends BasicDice {
  /** Calls one of the functions. */
  choose<T>(...makers: readonly (() => T)[]): T {
    return this.pick(makers)();
  }

  /** A list of `min` to `max` items. */
  list<T>(min: number, max: number, make: (index: number) => T): T[] {
    return Array.from({ length: min + this.below(max - min + 1) }, (_, index) => make(index));
  }

  /** Returns a number up to `max`. The number is usually small. */
  size(max: number): number {
    return this.below(Math.min(max, this.pick([3, 20, 20, 300, max])) + 1);
  }

  bytes(length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (let at = 0; at < length; at++) bytes[at] = this.random.nextUint32();
    return bytes;
  }

  /** Splits the bytes as a network might. No chunk is empty. */
  chunks(bytes: Buffer): Buffer[] {
    const max = Math.max(this.pick([1, 3, 20, 700]), bytes.length >> 8);
    const chunks: Buffer[] = [];
    for (let at = 0; at < bytes.length;) {
      const end = at + 1 + this.below(max);
      chunks.push(bytes.subarray(at, end));
      at = end;
    }
    return chunks;
  }
}
