import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { expect, it, onTestFinished, vi } from "vitest";
import { openBrowser } from "./open-browser.ts";

it("openBrowser() gives the address only to its own user, and in no command line", async ({
  skip,
}) => {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    skip("skipped: needs root on Linux");
  const dir = mkdtempSync(`${tmpdir()}/sagong-browser-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(`${dir}/xdg-open`, `#!/bin/sh\necho "$*" >${dir}/words\n`, { mode: 0o755 });
  const address = "http://127.0.0.1:6440/#code=private";
  await openBrowser(address, {
    env: { DISPLAY: ":0", PATH: dir },
    signal: new AbortController().signal,
  });
  const url = await vi.waitFor(() => new URL(readFileSync(`${dir}/words`, "utf8")), 30_000);
  expect(url.href).not.toContain("private");
  const request = `exec 3<>/dev/tcp/127.0.0.1/${url.port}; printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3`;
  const other = await promisify(execFile)("bash", ["-c", request], { uid: 54_321, cwd: "/" });
  expect(other.stdout).toMatch(/^HTTP\/1.1 403/);
  expect((await fetch(url, { redirect: "manual" })).headers.get("location")).toBe(address);
});
