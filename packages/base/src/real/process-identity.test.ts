import { execFileSync } from "node:child_process";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { identifyProcess, isSameProcess, signalProcess } from "./process-identity.js";

describe("signalProcess()", () => {
  afterEach(() => vi.restoreAllMocks());

  function mockKillError(code: string): void {
    vi.spyOn(process, "kill").mockImplementation(() => {
      throw Object.assign(new Error(`kill ${code}`), { code });
    });
  }

  it("detects another user's process with signal 0, but refuses to signal it", () => {
    mockKillError("EPERM");
    expect(signalProcess(1, 0)).toBe(true);
    expect(() => signalProcess(1, "SIGTERM")).toThrow("kill EPERM");
  });

  it("reports that a process has exited", () => {
    mockKillError("ESRCH");
    expect([signalProcess(1, 0), signalProcess(1, "SIGTERM")]).toEqual([false, false]);
  });
});

describe("isSameProcess() on a system without /proc", () => {
  const { platform, pid } = process;
  beforeEach(() => {
    Object.defineProperty(process, "platform", { value: "darwin" });
    vi.stubEnv("TZ", "KST-9");
  });
  afterEach(() => {
    Object.defineProperty(process, "platform", { value: platform });
    vi.unstubAllEnvs();
  });

  it("recognizes a process after the time zone has changed", () => {
    const { startTime = "" } = identifyProcess(pid) ?? {};
    vi.stubEnv("TZ", "EST5");
    expect(isSameProcess({ pid, startTime })).toBe(true);
    expect(isSameProcess({ pid, startTime: "Thu Jan  1 00:00:00 1970" })).toBe(false);
  });

  it("recognizes a process that an older version has recorded in local time", () => {
    const said = execFileSync("ps", ["-o", "lstart=", "-p", String(pid)], { encoding: "utf8" });
    expect(isSameProcess({ pid, startTime: said.trim() })).toBe(true);
  });
});
