/**
 * Shuffle sharding assigns each flow a small set of queues, called its hand. Two flows rarely have
 * the same hand. If one flow fills its queues, most other flows still have a free queue. Pure.
 */
import { createHash } from "node:crypto";

/** Returns `size` distinct numbers below `queues`. The same flow always gets the same numbers. */
export function pickQueuesForFlow(flow: string, size: number, queues: number): readonly number[] {
  let rest = createHash("sha256").update(flow).digest().readBigUInt64LE();
  const hand: number[] = [];
  for (let left = queues; hand.length < Math.min(size, queues); left--) {
    let card = Number(rest % BigInt(left));
    rest /= BigInt(left);
    // `card` is an index among the remaining numbers. Add one for each smaller number that is
    // already taken.
    for (const taken of hand.toSorted((a, b) => a - b)) if (taken <= card) card++;
    hand.push(card);
  }
  return hand;
}
