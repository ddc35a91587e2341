import { expect, it } from "vitest";
import { ShortTimeouts } from "./short-timeouts.ts";

const timeoutMs = 10_000;

/**
 * Observes three nodes once per second. `isHeard` says whether a node's heartbeat arrives. Returns
 * the first second in which each node has exceeded its timeout.
 */
function simulate(
  isHeard: (node: number, second: number) => boolean,
  isPaused: (second: number) => boolean = () => false,
): ReadonlyMap<number, number> {
  const timeouts = new ShortTimeouts();
  const heardAt = [0, 0, 0];
  const lost = new Map<number, number>();
  for (let second = 0; second < 60; second++) {
    const nodes = heardAt.map((before, node) => {
      const at = isHeard(node, second) ? second : before;
      heardAt[node] = at;
      return { timeoutMs, silentMs: (second - at) * 1_000 };
    });
    if (!isPaused(second)) timeouts.observe(nodes, second * 1_000);
    for (const [node, one] of nodes.entries())
      if (timeouts.isExceeded(one, second * 1_000) && !lost.has(node)) lost.set(node, second);
  }
  return lost;
}

it("finds one silent node after its timeout", () => {
  expect([...simulate((node, second) => node > 0 || second <= 20)]).toEqual([[0, 31]]);
});

it("blames no node for an outage of the store, even if one returns later", () => {
  expect(simulate((node, second) => second < 10 || second > (node === 0 ? 45 : 40)).size).toBe(0);
});

it("blames no node for a pause of the controller", () => {
  const isPaused = (second: number): boolean => second > 10 && second < 30;
  expect(simulate((node, second) => node > 0 || !isPaused(second - 3), isPaused).size).toBe(0);
});
