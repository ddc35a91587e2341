import { describe, expect, it } from "vitest";
import { RebuiltStates, type ServedState } from "./rebuilt-states.ts";

function setup() {
  const states = new Map<string, ServedState>();
  const check = new RebuiltStates((member) => states.get(member));
  const counts = { digests: 0 };
  /** Changes the member's state, and returns the text of the violation. */
  const serve = (member: string, index: number, keys: string, rebuilds = 0): string | undefined => {
    const digests = (): Record<string, string> => {
      counts.digests++;
      return { keys, leases: "none" };
    };
    states.set(member, { index, rebuilds, digests });
    return check.observe(member)?.text;
  };
  return { check, serve, counts };
}

describe("RebuiltStates", () => {
  it("finds a member that has different keys after its restart", () => {
    const { check, serve } = setup();
    serve("m1", 0, "");
    serve("m1", 5, "b");
    expect(check.end("m1")).toBeUndefined();
    expect(serve("m1", 5, "")).toBe(
      "At index 5, the keys of m1 after its rebuild differ from those of m1 at the end of its process",
    );
  });

  it("checks a member's installed snapshot when another member reaches the same index", () => {
    const { serve } = setup();
    for (const member of ["m1", "m2"]) serve(member, 0, "");
    expect(serve("m2", 7, "", 1)).toBeUndefined();
    expect(serve("m2", 9, "c", 1)).toBeUndefined();
    expect(serve("m1", 9, "b c")).toContain("At index 9, the keys of m1 differ");
  });

  it("computes no digests while no state is rebuilt", () => {
    const { serve, counts } = setup();
    for (const member of ["m1", "m2"]) serve(member, 0, "");
    counts.digests = 0;
    for (let index = 1; index < 10; index++) {
      for (const member of ["m1", "m2"]) expect(serve(member, index, `${index}`)).toBeUndefined();
    }
    expect(counts.digests).toBe(0);
  });
});
