import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished, vi } from "vitest";
import { ControlGroup } from "./control-group.ts";

it("kill() asks the kernel to kill a cgroup, and reports if the kernel does not support this", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-control-group-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const group = new ControlGroup([folder]);
  expect(group.kill()).toBe(false);
  writeFileSync(join(folder, "cgroup.kill"), "");
  expect(group.kill()).toBe(true);
  expect(readFileSync(join(folder, "cgroup.kill"), "utf8")).toBe("1");
});

it("end() sends no signal to 0, which stands for a process in another namespace", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-control-group-"));
  writeFileSync(join(folder, "cgroup.procs"), "0\n4194305\n");
  const kill = vi.spyOn(process, "kill").mockImplementation(() => {
    rmSync(join(folder, "cgroup.procs"), { force: true });
    return true;
  });
  onTestFinished(() => kill.mockRestore());
  expect(await new ControlGroup([folder]).end(realClock())).toBe(true);
  expect(kill.mock.calls).toEqual([[4_194_305, "SIGKILL"]]);
});
