import { describe, expect, it } from "vitest";
import { CLOSING_MS, excuseOf, lastSentence, type MemberEnd, type Trouble } from "./trouble.js";

const WRITE_FAILED =
  "12:00 ERROR member stops itself\n" +
  "sagong store: stopped because Cannot write the raft log in /m1/log: EIO: i/o error, write\n";

const END: MemberEnd = {
  how: 1,
  output: WRITE_FAILED,
  launchedMs: 100,
  endedMs: 2_000,
  isOutOfMemory: false,
};

function diskTrouble(healedMs?: number): Trouble {
  return { cause: "its disk fails", healedMs };
}

describe("excuseOf()", () => {
  it("excuses a member that stops itself because of a disk fault", () => {
    const trouble = diskTrouble();
    expect(excuseOf(END, [trouble])).toBe(trouble);
  });

  it("excuses a disk-related stop only for a short time after the fault is healed", () => {
    expect(excuseOf(END, [diskTrouble(1_000)])).toBeDefined();
    expect(excuseOf({ ...END, endedMs: 1_001 + CLOSING_MS }, [diskTrouble(1_000)])).toBeUndefined();
  });

  it("does not excuse a process that started after the fault was healed", () => {
    expect(excuseOf(END, [diskTrouble(99)])).toBeUndefined();
  });

  it("does not excuse an exit that no injected fault explains", () => {
    expect(excuseOf(END, [])).toBeUndefined();
    expect(excuseOf(END, [{ cause: "its disk is full", healedMs: undefined }])).toBeUndefined();
  });

  it("does not excuse crashes or uncaught exceptions", () => {
    expect(excuseOf({ ...END, how: "SIGABRT" }, [diskTrouble()])).toBeUndefined();
    expect(excuseOf({ ...END, how: 97 }, [diskTrouble()])).toBeUndefined();
    const output = "Error: EIO: i/o error, write\n    at file.js:1\n";
    expect(excuseOf({ ...END, output }, [diskTrouble()])).toBeUndefined();
  });

  it("excuses a SIGKILL under memory pressure if the kernel reports an OOM kill", () => {
    const short: Trouble = { cause: "its memory is short", healedMs: undefined };
    const killed: MemberEnd = { ...END, how: "SIGKILL", output: "", isOutOfMemory: true };
    expect(excuseOf(killed, [diskTrouble(), short])).toBe(short);
    expect(excuseOf(killed, [diskTrouble()])).toBeUndefined();
    expect(excuseOf({ ...killed, isOutOfMemory: false }, [short])).toBeUndefined();
    expect(excuseOf({ ...killed, how: "SIGSEGV" }, [short])).toBeUndefined();
  });

  it("finds the matching fault among several", () => {
    const full: Trouble = { cause: "its disk is full", healedMs: undefined };
    const sentence = "Cannot open the database in /m1: IO error: 7.log: No space left on device";
    const end = { ...END, output: `sagong store: ${sentence}\n` };
    expect(excuseOf(end, [diskTrouble(), full])).toBe(full);
  });
});

describe("lastSentence()", () => {
  it("returns the member's last message, and ignores later output", () => {
    const output = "sagong store: one\nsagong store: two\n(node:1) Warning: something\n";
    expect(lastSentence(output)).toBe("sagong store: two");
    expect(lastSentence("it was killed in the middle of a")).toBeUndefined();
  });
});
