import { PLAIN } from "@sagong/base/terminal";
import type { LeaderRun } from "@sagong/robustness/chaos";
import { describe, expect, it } from "vitest";
import { type ChaosOutcome, createReport, exitCodeOf, reportText } from "./report.ts";

const SETTINGS = { seed: 1, durationMs: 1, program: undefined, command: ["app"], timeline: "t" };
const kv = { key: "a", value: "1", createRevision: 5, modRevision: 5, version: 1 };
/** One fault, and one write that a watch has delivered. Another program has made three revisions. */
const RUN = {
  durationMs: 2_000,
  faults: [{ atMs: 1, kind: "kill", member: "m1", outageMs: 500 }],
  violations: [],
  history: {
    operations: [{ outcome: { kind: "answered", response: { kind: "put", revision: 5 } } }],
    watches: [{ responses: [{ events: [{ kind: "put", kv }] }] }],
  },
} as unknown as LeaderRun;

const reportOf = (run: Partial<LeaderRun>, outcome: Partial<ChaosOutcome> = {}) =>
  createReport(SETTINGS, {
    run: { ...RUN, ...run },
    errors: [],
    commandExitCode: 0,
    isInterrupted: false,
    ...outcome,
  });
const violating = (guarantee: string) => ({ violations: [{ guarantee, text: "the proof" }] });

describe("createReport()", () => {
  it.each([
    ["a sound run", reportOf({}), "passed", 0],
    ["no fault", reportOf({ faults: [] }), "inconclusive", 1],
    ["no write", reportOf({ history: { ...RUN.history, operations: [] } }), "inconclusive", 1],
    ["no event", reportOf({ history: { ...RUN.history, watches: [] } }), "inconclusive", 1],
    ["a slow store", reportOf(violating("progress-after-heal")), "inconclusive", 1],
    ["a gap in the history", reportOf(violating("history-complete")), "inconclusive", 1],
    ["a crash", reportOf({}, { errors: ["m1 ended"] }), "inconclusive", 1],
    ["Ctrl-C", reportOf({}, { isInterrupted: true }), "interrupted", 130],
    ["a failed command", reportOf({}, { commandExitCode: 7 }), "command-failed", 7],
    ["both failing", reportOf(violating("linearizable"), { commandExitCode: 7 }), "violated", 3],
  ])("gives the verdict and the exit code for %s", (_, report, verdict, code) => {
    expect([report.verdict, exitCodeOf(report)]).toEqual([verdict, code]);
  });

  it("counts the command's writes", () => {
    expect(reportOf({}).command?.writes).toBe(3);
  });
});

it.each([
  ["no-acknowledged-write-lost", "A write was lost"],
  ["linearizable", "An answer was not linearizable"],
  ["watch-reliable", "A watch was wrong"],
])("reportText() shows the proof of %s below its check", (guarantee, title) => {
  const text = reportText(reportOf(violating(guarantee)), "t", PLAIN);
  expect(text).toMatch(new RegExp(`^✗ ${title} .*\\n.* the proof$`, "m"));
});
