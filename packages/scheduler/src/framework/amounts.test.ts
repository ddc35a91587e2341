import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Amounts, amountsOf, maxAmounts, subtractAmounts, addAmounts } from "./amounts.ts";

const amounts = fc.dictionary(
  fc.constantFrom("cpu", "memory", "pods", "example.com/gpu"),
  fc.integer({ min: 1, max: 2 ** 40 }),
  { noNullPrototype: true },
);

describe("amounts", () => {
  it.each([
    ["cpu in millicores", { cpu: "1500m" }, { cpu: 1500 }],
    ["whole cpus", { cpu: "2" }, { cpu: 2000 }],
    ["a fraction of a millicore, rounded up", { cpu: "100u" }, { cpu: 1 }],
    ["memory in bytes", { memory: "64Mi" }, { memory: 67_108_864 }],
    ["a fraction of a byte, rounded up", { memory: "1500m" }, { memory: 2 }],
    ["devices one by one", { "example.com/gpu": "3" }, { "example.com/gpu": 3 }],
    ["an invalid quantity as zero", { memory: "lots" }, { memory: 0 }],
    ["nothing", undefined, {}],
  ])("amountsOf() counts %s", (_, list, expected) => {
    expect(amountsOf(list)).toEqual(expected);
  });

  it("minus() undoes plus()", async () => {
    await fc.assert(
      fc.property(amounts, amounts, (a, b) => {
        expect(subtractAmounts(addAmounts(a, b), b)).toEqual(a);
      }),
    );
  });

  it("the order of addition does not matter if some amounts are zero", () => {
    expect(subtractAmounts(addAmounts({ cpu: 0 }, { cpu: 0, memory: 5 }), { cpu: 0 })).toEqual({
      memory: 5,
    });
    expect(addAmounts({ memory: 5 }, { cpu: 0 })).toEqual({ memory: 5 });
  });

  it("minus() drops resources that reach zero", () => {
    expect(subtractAmounts({ cpu: 100, memory: 5 }, { cpu: 100 })).toEqual({ memory: 5 });
  });

  it("largest() returns the maximum of each resource", async () => {
    await fc.assert(
      fc.property(amounts, amounts, (a: Amounts, b: Amounts) => {
        const both = maxAmounts(a, b);
        for (const name of new Set([...Object.keys(a), ...Object.keys(b)])) {
          expect(both[name]).toBe(Math.max(a[name] ?? 0, b[name] ?? 0));
        }
      }),
    );
  });
});
