import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ControlGroup } from "./control-group.js";

it("kill() asks the kernel to kill a cgroup, and reports if the kernel does not support this", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-control-group-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const group = new ControlGroup([folder]);
  expect(group.kill()).toBe(false);
  writeFileSync(join(folder, "cgroup.kill"), "");
  expect(group.kill()).toBe(true);
  expect(readFileSync(join(folder, "cgroup.kill"), "utf8")).toBe("1");
});
