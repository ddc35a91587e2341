import { describe, expect, it } from "vitest";
import {
  EVICTION_RATE_DEFAULTS,
  EvictionRateLimiter,
  type NodeHealth,
} from "./eviction-rate-limiter.ts";

const LOOK_MS = 5_000;

/** Creates nodes in one zone: `ready` ready ones and `unready` others. */
function zoneOf(zone: string, ready: number, unready: number): NodeHealth[] {
  return Array.from({ length: ready + unready }, (_, i) => ({
    uid: `${zone}${i}`,
    zone,
    isReady: i < ready,
    isExcluded: false,
  }));
}

/**
 * Observes the same nodes for the given time, and returns how many of them may then lose their
 * pods.
 */
function countEvictableAfter(durationMs: number, nodes: readonly NodeHealth[]): number {
  const pace = new EvictionRateLimiter(EVICTION_RATE_DEFAULTS);
  for (let nowMs = 0; nowMs <= durationMs; nowMs += LOOK_MS) pace.observe(nodes, nowMs);
  return nodes.filter(({ uid }) => pace.isAdmitted(uid)).length;
}

describe("EvictionRateLimiter", () => {
  it("evicts nothing while all nodes are unreachable, regardless of node count and duration", () => {
    expect(countEvictableAfter(3_600_000, zoneOf("a", 0, 1))).toBe(0);
    expect(countEvictableAfter(3_600_000, [...zoneOf("a", 0, 100), ...zoneOf("b", 0, 3)])).toBe(0);
  });

  it("evicts one node every 10 s while most nodes are ready", () => {
    const nodes = zoneOf("a", 60, 40);
    expect(countEvictableAfter(5_000, nodes)).toBe(0);
    expect(countEvictableAfter(10_000, nodes)).toBe(1);
    expect(countEvictableAfter(100_000, nodes)).toBe(10);
  });

  it("stops evicting in a small zone with 55 % unready nodes, and only slows down in a large zone", () => {
    expect(countEvictableAfter(600_000, zoneOf("a", 9, 11))).toBe(0);
    expect(countEvictableAfter(60_000, zoneOf("a", 10, 10))).toBe(6);
    expect(countEvictableAfter(600_000, zoneOf("a", 20, 31))).toBe(6);
  });

  it("evicts pods from two unreachable nodes even if they are the majority of the zone", () => {
    expect(countEvictableAfter(60_000, zoneOf("a", 1, 2))).toBe(2);
    expect(countEvictableAfter(60_000, zoneOf("a", 1, 3))).toBe(0);
  });

  it("evicts from a fully unreachable zone while another zone is healthy", () => {
    expect(countEvictableAfter(60_000, [...zoneOf("a", 0, 20), ...zoneOf("b", 1, 0)])).toBe(6);
  });

  it("does not evict pods from the first unreachable node before a wider outage can be detected", () => {
    const pace = new EvictionRateLimiter(EVICTION_RATE_DEFAULTS);
    pace.observe(zoneOf("a", 4, 0), 0);
    pace.observe(zoneOf("a", 3, 1), 5_000);
    pace.observe(zoneOf("a", 1, 3), 10_000);
    pace.observe(zoneOf("a", 0, 4), 15_000);
    expect(zoneOf("a", 0, 4).some(({ uid }) => pace.isAdmitted(uid))).toBe(false);
  });

  it("cancels evictions when all nodes are unreachable, and resumes when one node returns", () => {
    const pace = new EvictionRateLimiter(EVICTION_RATE_DEFAULTS);
    const nodes = zoneOf("a", 1, 1);
    const silent = zoneOf("a", 0, 2);
    pace.observe(nodes, 0);
    pace.observe(nodes, 10_000);
    expect(pace.isAdmitted("a1")).toBe(true);
    pace.observe(silent, 15_000);
    expect([pace.isAdmitted("a1"), pace.isNoneReady]).toEqual([false, true]);
    pace.observe(silent, 600_000);
    pace.observe(nodes, 605_000);
    expect([pace.isAdmitted("a1"), pace.isNoneReady]).toEqual([false, false]);
    pace.observe(nodes, 615_000);
    expect(pace.isAdmitted("a1")).toBe(true);
  });

  it("forgets a node that is ready again", () => {
    const pace = new EvictionRateLimiter(EVICTION_RATE_DEFAULTS);
    pace.observe(zoneOf("a", 2, 1), 0);
    pace.observe(zoneOf("a", 2, 1), 10_000);
    expect(pace.isAdmitted("a2")).toBe(true);
    pace.observe(zoneOf("a", 3, 0), 15_000);
    expect(pace.isAdmitted("a2")).toBe(false);
  });

  it("does not count nodes that are excluded from disruption checks", () => {
    const [virtual, ...real] = zoneOf("a", 2, 0);
    if (!virtual) throw new Error("there are two nodes");
    const lost = real.map((node) => ({ ...node, isReady: false }));
    expect(countEvictableAfter(60_000, [{ ...virtual, isExcluded: true }, ...lost])).toBe(0);
  });

  it("supports rates of more than one node per check", () => {
    const pace = new EvictionRateLimiter({ ...EVICTION_RATE_DEFAULTS, ratePerSecond: 2 });
    const nodes = zoneOf("a", 100, 50);
    for (let nowMs = 0; nowMs <= 20_000; nowMs += LOOK_MS) pace.observe(nodes, nowMs);
    expect(nodes.filter(({ uid }) => pace.isAdmitted(uid))).toHaveLength(30);
  });
});
