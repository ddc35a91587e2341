import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type * as Identity from "./process-identity.ts";
import { signalProcess } from "./process-identity.ts";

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
  const { ppid: pid } = process;
  let macos: typeof Identity;
  beforeEach(async () => {
    vi.resetModules();
    vi.doMock("./platform.ts", () => ({ IS_LINUX: false, IS_MACOS: true, IS_WINDOWS: false }));
    macos = await import("./process-identity.ts");
    vi.stubEnv("TZ", "KST-9");
  });
  afterEach(() => {
    vi.doUnmock("./platform.ts");
    vi.resetModules();
    vi.unstubAllEnvs();
  });

  it("recognizes a process after the time zone has changed", () => {
    const { startTime = "" } = macos.identifyProcess(pid) ?? {};
    vi.stubEnv("TZ", "EST5");
    expect(macos.isSameProcess({ pid, startTime })).toBe(true);
    expect(macos.isSameProcess({ pid, startTime: "Thu Jan  1 00:00:00 1970" })).toBe(false);
  });

  it("takes a group that has only zombies for ended", () => {
    const kill = vi.spyOn(process, "kill").mockImplementation(() => {
      throw Object.assign(new Error("kill EPERM"), { code: "EPERM" });
    });
    onTestFinished(() => kill.mockRestore());
    expect(macos.signalProcess(-pid, "SIGKILL")).toBe(false);
    expect(() => macos.signalProcess(pid, "SIGKILL")).toThrow("kill EPERM");
  });

  it("goes by the pid if ps does not work", () => {
    const known = macos.identifyProcess(pid);
    const folder = mkdtempSync(join(tmpdir(), "sagong-ps-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "ps"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    vi.stubEnv("PATH", folder);
    expect(macos.identifyProcess(pid)).toEqual({ pid, startTime: "unknown" });
    expect(known && macos.isSameProcess(known)).toBe(true);
    expect(macos.identifyProcess(spawnSync("/bin/sh", ["-c", ":"]).pid)).toBeUndefined();
  });

  it("recognizes a process that an older version has recorded in local time", () => {
    const said = execFileSync("ps", ["-o", "lstart=", "-p", String(pid)], { encoding: "utf8" });
    expect(macos.isSameProcess({ pid, startTime: said.trim() })).toBe(true);
  });
});
