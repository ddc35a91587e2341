import type { EndpointAddress, EndpointSubset } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { repackSubsets, truncateSubsets } from "./subsets.ts";

const addresses = (count: number, third = 0): EndpointAddress[] =>
  Array.from({ length: count }, (_, i) => ({ ip: `10.${third}.${i >> 8}.${i & 255}` }));

describe("repackSubsets()", () => {
  const [a, b] = [{ ip: "10.0.0.2" }, { ip: "10.0.0.10" }];
  const [http, https] = [
    { name: "http", port: 80 },
    { name: "https", port: 443 },
  ];

  it("merges subsets that have the same ports or the same addresses", () => {
    const subsets = [
      { addresses: [b], ports: [http] },
      { addresses: [a], ports: [http] },
      { addresses: [a, b], ports: [https] },
    ];
    expect(repackSubsets(subsets)).toEqual([{ addresses: [a, b], ports: [http, https] }]);
  });

  it("puts ports that only some addresses serve into separate subsets, and keeps readiness", () => {
    const subsets = [
      { addresses: [a], notReadyAddresses: [b], ports: [http] },
      { addresses: [a], ports: [https] },
    ];
    expect(repackSubsets(subsets)).toEqual(subsets);
    expect(repackSubsets([{ addresses: [a] }])).toEqual([{ addresses: [a] }]);
    expect(repackSubsets([{ ports: [http] }])).toEqual([]);
  });

  it("distinguishes IPv6 addresses that differ only in a zero", () => {
    const subset = { addresses: [{ ip: "fd00::a01b" }, { ip: "fd00::a1b" }], ports: [http] };
    expect(repackSubsets([subset])).toEqual([subset]);
  });
});

describe("truncateSubsets()", () => {
  const sizes = (subsets: readonly EndpointSubset[] | undefined): unknown =>
    subsets?.map((one) => [one.addresses?.length ?? 0, one.notReadyAddresses?.length ?? 0]);

  it.each([
    ["exactly as many addresses as the limit", [[600, 400]], undefined],
    ["too many unready addresses", [[600, 800]], [[600, 400]]],
    ["too many ready addresses", [[1500, 10]], [[1000, 0]]],
    [
      "several subsets in proportion",
      [
        [900, 0],
        [600, 5],
      ],
      [
        [600, 0],
        [400, 0],
      ],
    ],
  ])("handles %s", (_, given, kept) => {
    const subsets = given.map(([ready, notReady], i) => ({
      addresses: addresses(ready ?? 0, i),
      notReadyAddresses: addresses(notReady ?? 0, i + 100),
    }));
    expect(sizes(truncateSubsets(subsets))).toEqual(kept);
  });
});
