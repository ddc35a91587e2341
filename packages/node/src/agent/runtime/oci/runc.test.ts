import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { findRunc, extractErrorMessage, readsIdMappings, parseVersion } from "./runc.ts";

it("findRunc() finds a runc on the PATH, outside the system's folders", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-path-"));
  writeFileSync(join(folder, "runc"), "", { mode: 0o755 });
  vi.stubEnv("PATH", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  expect(findRunc()).toBe(join(folder, "runc"));
});

it.each([
  ["runc version 1.1.5+ds1\ncommit: 1.1.5+ds1-1+deb12u1\nspec: 1.0.2-dev\n", "1.1.5+ds1"],
  ["crun version 1.8.1\ncommit: f8a096be060b22ccd3d5f3ebe44108517fbf6c30\n", "1.8.1"],
  ["", "unknown"],
])("parseVersion() parses %j as %s", (output, version) => {
  expect(parseVersion(output)).toBe(version);
});

it.each([
  ["runc", "1.1.5+ds1", false],
  ["runc", "1.2.0-rc.1", true],
  ["runc", "2.0.0", true],
  ["runc", "unknown", false],
  ["crun", "1.8.1", false],
])("readsIdMappings() for %s version %s returns %s", (name, version, expected) => {
  expect(readsIdMappings({ name, version })).toBe(expected);
});

describe("extractErrorMessage()", () => {
  it("extracts runc's message from its log line", () => {
    const said = String.raw`time="2026-12-22T05:46:27Z" level=error msg="runc run failed: unable to start container process: exec: \"nope\": executable file not found in $PATH"`;
    expect(extractErrorMessage(`${said}\n`)).toBe(
      'exec: "nope": executable file not found in $PATH',
    );
  });

  it("returns the error, not a warning before it", () => {
    const said = 'level=warning msg="no oom count"\nlevel=error msg="runc run failed: no cgroup"\n';
    expect(extractErrorMessage(said)).toBe("no cgroup");
  });

  it("translates crun's message for a missing program into runc's message", () => {
    const said = "executable file `nope` not found in $PATH: No such file or directory\n";
    expect(extractErrorMessage(said)).toBe('exec: "nope": executable file not found in $PATH');
    expect(extractErrorMessage("mount `overlay` to ``: No such file\n")).toBe(
      "mount `overlay` to ``: No such file",
    );
  });
});
