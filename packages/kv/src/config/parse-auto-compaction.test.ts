import { describe, expect, it } from "vitest";
import { parseAutoCompaction } from "./parse-auto-compaction.ts";

describe("parseAutoCompaction()", () => {
  it.each([
    ["periodic", "0", undefined],
    ["periodic", "1", { mode: "periodic", periodMs: 3_600_000 }],
    ["periodic", "10m", { mode: "periodic", periodMs: 600_000 }],
    ["revision", "1000", { mode: "revision", revisions: 1000 }],
    ["revision", "0", undefined],
  ])("parses %s %s as etcd does", (mode, retention, policy) => {
    expect(parseAutoCompaction(mode, retention)).toEqual({ policy });
  });

  // The expected results are those of etcd 3.5.30.
  it.each([
    ["foo", "1", 'unknown auto-compaction-mode "foo"'],
    ["periodic", "abc", 'error parsing CompactionRetention: time: invalid duration "abc"'],
    ["revision", "-5", 'error parsing CompactionRetention: time: missing unit in duration "-5"'],
    ["periodic", "1.5", 'error parsing CompactionRetention: time: missing unit in duration "1.5"'],
    [
      "periodic",
      "1d",
      'error parsing CompactionRetention: time: unknown unit "d" in duration "1d"',
    ],
  ])("rejects %s %s with etcd's message", (mode, retention, error) => {
    expect(parseAutoCompaction(mode, retention)).toEqual({ error });
  });

  it.each([
    ["periodic", "-1h", /"-1h", expected hours, or a duration of at least 10ms/],
    ["revision", "10m", /"10m", expected a number of revisions/],
  ])("rejects %s %s, although etcd accepts this unusable value", (mode, retention, error) => {
    expect(parseAutoCompaction(mode, retention)).toEqual({ error: expect.stringMatching(error) });
  });
});
