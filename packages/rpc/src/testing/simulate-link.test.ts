import { describe, expect, it } from "vitest";
import { simulateLink } from "./simulate-link.ts";

const SEEDS = Number(process.env["SAGONG_FUZZ_SEEDS"] ?? 30);

describe("receive windows", () => {
  it("fill links of any delay and bandwidth, within their budget of memory", () => {
    const first = 1_000 * Number(process.env["TEST_SEED"] ?? 1);
    const violations = Array.from({ length: SEEDS }, (_, i) => simulateLink(first + i));
    expect(violations.filter((one) => one !== undefined)).toEqual([]);
  });
});
