import { describe, expect, it } from "vitest";
import {
  CLOSING_MS,
  findCausingFault,
  lastLogMessage,
  type MemberExit,
  type InjectedFault,
} from "./trouble.ts";

const WRITE_FAILED =
  "12:00 ERROR member stops itself\n" +
  "sagong store: stopped because Cannot write the raft log in /m1/log: EIO: i/o error, write\n";

const END: MemberExit = {
  how: 1,
  output: WRITE_FAILED,
  launchedMs: 100,
  endedMs: 2_000,
  isOutOfMemory: false,
};

function diskFault(healedMs?: number): InjectedFault {
  return { cause: "its disk fails", healedMs };
}

describe("findCausingFault()", () => {
  it("excuses a member that stops itself because of a disk fault", () => {
    const trouble = diskFault();
    expect(findCausingFault(END, [trouble])).toBe(trouble);
  });

  it("excuses a disk-related stop only for a short time after the fault is healed", () => {
    expect(findCausingFault(END, [diskFault(1_000)])).toBeDefined();
    expect(
      findCausingFault({ ...END, endedMs: 1_001 + CLOSING_MS }, [diskFault(1_000)]),
    ).toBeUndefined();
  });

  it("does not excuse a process that started after the fault was healed", () => {
    expect(findCausingFault(END, [diskFault(99)])).toBeUndefined();
  });

  it("does not excuse an exit that no injected fault explains", () => {
    expect(findCausingFault(END, [])).toBeUndefined();
    expect(
      findCausingFault(END, [{ cause: "its disk is full", healedMs: undefined }]),
    ).toBeUndefined();
  });

  it("does not excuse crashes or uncaught exceptions", () => {
    expect(findCausingFault({ ...END, how: "SIGABRT" }, [diskFault()])).toBeUndefined();
    expect(findCausingFault({ ...END, how: 97 }, [diskFault()])).toBeUndefined();
    const output = "Error: EIO: i/o error, write\n    at file.js:1\n";
    expect(findCausingFault({ ...END, output }, [diskFault()])).toBeUndefined();
  });

  it("excuses a SIGKILL under memory pressure if the kernel reports an OOM kill", () => {
    const short: InjectedFault = { cause: "its memory is short", healedMs: undefined };
    const killed: MemberExit = { ...END, how: "SIGKILL", output: "", isOutOfMemory: true };
    expect(findCausingFault(killed, [diskFault(), short])).toBe(short);
    expect(findCausingFault(killed, [diskFault()])).toBeUndefined();
    expect(findCausingFault({ ...killed, isOutOfMemory: false }, [short])).toBeUndefined();
    expect(findCausingFault({ ...killed, how: "SIGSEGV" }, [short])).toBeUndefined();
  });

  it("finds the matching fault among several", () => {
    const full: InjectedFault = { cause: "its disk is full", healedMs: undefined };
    const sentence = "Cannot open the database in /m1: IO error: 7.log: No space left on device";
    const end = { ...END, output: `sagong store: ${sentence}\n` };
    expect(findCausingFault(end, [diskFault(), full])).toBe(full);
  });
});

describe("lastLogMessage()", () => {
  it("returns the member's last message, and ignores later output", () => {
    const output = "sagong store: one\nsagong store: two\n(node:1) Warning: something\n";
    expect(lastLogMessage(output)).toBe("sagong store: two");
    expect(lastLogMessage("it was killed in the middle of a")).toBeUndefined();
  });
});
