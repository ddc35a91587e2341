import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Configuration } from "./configuration.ts";

const GROUP = new Configuration({ voters: [1n, 2n, 3n], learners: [4n] });

describe("Configuration", () => {
  it("peers() returns all other members, including learners", () => {
    expect(GROUP.peers(2n)).toEqual([1n, 3n, 4n]);
    expect(GROUP.peers(4n)).toEqual([1n, 2n, 3n]);
  });

  it("quorumIndex() returns the highest index on a majority of voters, and ignores learners", () => {
    const matches = new Map([
      [1n, 9],
      [2n, 5],
      [3n, 3],
      [4n, 9],
    ]);
    expect(GROUP.quorumIndex((id) => matches.get(id) ?? 0)).toBe(5);
  });

  it("tally() counts voters only", () => {
    const votes = new Map([
      [1n, true],
      [4n, true],
    ]);
    expect(GROUP.tally((id) => votes.get(id))).toBe("pending");
    votes.set(3n, true);
    expect(GROUP.tally((id) => votes.get(id))).toBe("won");
    votes.set(1n, false).set(3n, false);
    expect(GROUP.tally((id) => votes.get(id))).toBe("lost");
  });

  it("isAlone() is true for the only voter, with or without learners", () => {
    const single = new Configuration({ voters: [1n], learners: [2n] });
    expect([1n, 2n].map((id) => single.isAlone(id))).toEqual([true, false]);
    expect(GROUP.isAlone(1n)).toBe(false);
  });

  it("hasMajority() is true for at most one side of any partition (§5.2)", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 9 }), fc.nat({ max: 511 }), (size, chosen) => {
        const voters = Array.from({ length: size }, (_, i) => BigInt(i + 1));
        const configuration = new Configuration({ voters });
        const isIn = (id: bigint): boolean => ((chosen >> Number(id - 1n)) & 1) === 1;
        const parts = [
          configuration.hasMajority(isIn),
          configuration.hasMajority((id) => !isIn(id)),
        ];
        expect(parts.filter(Boolean).length).toBeLessThanOrEqual(1);
      }),
    );
  });
});
