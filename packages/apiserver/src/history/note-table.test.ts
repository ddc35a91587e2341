import { describe, expect, it } from "vitest";
import { AuthorNoteTable } from "./note-table.ts";

const notes = new AuthorNoteTable([
  { version: 9, ms: 900, user: "bob" },
  { version: 5, ms: 500 },
  { version: 7, ms: 700, user: "ann" },
  { version: 7, ms: 710, user: "cleo" },
]);

describe("AuthorNoteTable", () => {
  it("finds the first author note for a revision", () => {
    expect(notes.find(7)).toEqual({ version: 7, ms: 700, user: "ann" });
    expect(notes.find(5)).toEqual({ version: 5, ms: 500, user: undefined });
    for (const version of [0, 6, 8, 10]) expect(notes.find(version)).toBeUndefined();
  });

  it("prefers an author note with a user name to an earlier note without a user name", () => {
    const own = { version: 7, ms: 700, user: "ann" };
    expect(new AuthorNoteTable([{ version: 7, ms: 700 }, own]).find(7)).toEqual(own);
  });

  it("looks up the last revision at a given time, and the time of a given revision", () => {
    expect([499, 500, 705, 1_000].map((ms) => notes.versionAt(ms))).toEqual([0, 5, 7, 9]);
    expect([4, 5, 8, 9].map((version) => notes.timeOf(version))).toEqual([0, 500, 710, 900]);
    expect(notes.firstMs).toBe(500);
  });

  it("can be empty", () => {
    const none = new AuthorNoteTable([]);
    expect([none.find(1), none.versionAt(1), none.timeOf(1), none.firstMs]).toEqual([
      undefined,
      0,
      0,
      Infinity,
    ]);
  });
});
