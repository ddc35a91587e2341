import { describe, expect, it } from "vitest";
import { changesText } from "./changes-text.ts";

const change = {
  revision: 7,
  time: "2026-01-01T00:00:00Z",
  user: "ann",
  manager: "kubectl",
  what: "changed",
  fields: [{ field: "data.word", before: "open", after: "sesame" }],
  status: [],
} as const;

describe("changesText()", () => {
  it("shows who changed what and when", () => {
    expect(changesText([change], { hasStatus: true })).toBe(
      "REVISION   TIME                   BY              CHANGE\n" +
        "7          2026-01-01T00:00:00Z   ann (kubectl)   data.word: open → sesame\n",
    );
  });

  it("keeps user and program names from overflowing their table cell", () => {
    const text = changesText([{ ...change, user: "ann\n8" }], { hasStatus: true });
    expect(text.trimEnd().split("\n")).toHaveLength(2);
  });

  it("reports when only timestamps have changed", () => {
    const text = changesText([{ ...change, fields: [] }], { hasStatus: true });
    expect(text).toContain("only timestamps");
  });
});
