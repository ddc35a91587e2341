import { expect, it } from "vitest";
import { claimPodRange, rangeOf } from "./claim-pod-range.ts";

it("rangeOf() maps each port to a unique pod range, below the ranges of clusters with fixed ports", () => {
  const ports = Array.from({ length: 32_256 }, (_, i) => 33_280 + i);
  const ranges = ports.map(rangeOf);
  expect(new Set(ranges).size).toBe(ranges.length);
  expect([ranges[0], ranges[1], ranges.at(-1)]).toEqual([
    "127.1.0.0/25",
    "127.1.0.128/25",
    "127.63.255.128/25",
  ]);
});

it("claimPodRange() never returns a range that is in use", async () => {
  const claims = await Promise.all(Array.from({ length: 100 }, () => claimPodRange()));
  expect(new Set(claims.map(({ cidr }) => cidr)).size).toBe(100);
  await Promise.all(claims.map((claim) => claim.release()));
});
