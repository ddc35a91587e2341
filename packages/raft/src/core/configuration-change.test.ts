import { describe, expect, it } from "vitest";
import { Configuration } from "./configuration.ts";
import { applyChange, encodeChange, readChange } from "./configuration-change.ts";

const GROUP = new Configuration({ voters: [1n, 2n], learners: [3n] });

describe("applyChange()", () => {
  it("adds, promotes and removes one member", () => {
    expect(applyChange(GROUP, { kind: "add-voter", id: 4n }).voters).toEqual([1n, 2n, 4n]);
    expect(applyChange(GROUP, { kind: "add-learner", id: 4n }).learners).toEqual([3n, 4n]);
    expect(applyChange(GROUP, { kind: "promote", id: 3n })).toEqual({
      voters: [1n, 2n, 3n],
      learners: [],
    });
    expect(applyChange(GROUP, { kind: "remove", id: 1n }).voters).toEqual([2n]);
    expect(applyChange(GROUP, { kind: "update", id: 1n })).toBe(GROUP.state);
  });

  it("rejects an invalid change with a named reason", () => {
    const single = new Configuration({ voters: [1n] });
    expect(() => applyChange(GROUP, { kind: "add-voter", id: 3n })).toThrow(
      "Cannot add-voter member 3: expected the id of a new member",
    );
    expect(() => applyChange(GROUP, { kind: "promote", id: 1n })).toThrow("expected a learner");
    expect(() => applyChange(GROUP, { kind: "remove", id: 9n })).toThrow(
      "expected a member of the cluster",
    );
    expect(() => applyChange(single, { kind: "remove", id: 1n })).toThrow(
      "expected at least one other voting member",
    );
  });
});

it("readChange() inverts encodeChange()", () => {
  const context = Uint8Array.of(1, 2);
  const confState = { voters: [1n, 2n ** 64n - 1n], learners: [3n] };
  expect(readChange({ data: encodeChange(confState, context) })).toEqual({ confState, context });
});
