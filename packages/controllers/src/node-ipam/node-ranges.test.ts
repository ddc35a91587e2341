import { describe, expect, it } from "vitest";
import { NODE_MASK_SIZES, NodeRanges } from "./node-ranges.ts";

const ranges = (clusterCidrs: readonly string[], serviceCidrs?: readonly string[]): NodeRanges =>
  new NodeRanges({ clusterCidrs, maskSizes: NODE_MASK_SIZES, serviceCidrs });

describe("NodeRanges", () => {
  it("splits the range of each IP family into equal subnets", () => {
    const dual = ranges(["10.244.0.0/16", "fd00:244::/48"]);
    expect(dual.allocate()).toEqual(["10.244.0.0/24", "fd00:244::/64"]);
    expect(dual.allocate()).toEqual(["10.244.1.0/24", "fd00:244:0:1::/64"]);
  });

  it("skips ranges that overlap a larger or smaller range of a node or service", () => {
    const pool = ranges(["10.0.0.0/21"], ["10.0.0.0/23"]);
    pool.occupy(["10.0.3.128/25", "192.168.0.0/16", "fd00::/64"]);
    expect(pool.allocate()).toEqual(["10.0.2.0/24"]);
    expect(pool.allocate()).toEqual(["10.0.4.0/24"]);
  });

  it("reuses a released range, but prefers unused ones", () => {
    const pool = ranges(["10.0.0.0/22"]);
    const [first = []] = [pool.allocate()];
    pool.release(first);
    expect(pool.allocate()).toEqual(["10.0.1.0/24"]);
    pool.allocate();
    pool.allocate();
    expect(pool.allocate()).toEqual(first);
    expect(pool.allocate()).toBeUndefined();
  });

  it("allocates nothing in one IP family if the other is exhausted", () => {
    const pool = ranges(["10.0.0.0/22", "fd00::/64"]);
    expect(pool.allocate()).toBeDefined();
    expect(pool.allocate()).toBeUndefined();
    pool.release(["fd00::/64"]);
    expect(pool.allocate()).toEqual(["10.0.2.0/24", "fd00::/64"]);
  });

  it("reports invalid settings", () => {
    expect(() => ranges(["10.0.0.0"])).toThrow(/"10.0.0.0": expected a range/);
    expect(() => ranges(["10.0.0.0/25"])).toThrow(/mask size 24: expected 25 to 32/);
    expect(() => ranges(["fd00::/32"])).toThrow(/mask size 64: expected 32 to 48/);
    expect(() => ranges(["10.0.0.0/16", "10.1.0.0/16"])).toThrow(/one for each IP family/);
  });
});
