import { expect, it, onTestFinished, vi } from "vitest";
import { runTool } from "./run-tool.ts";

it("runTool() finds the system's programs even if the PATH lacks their folder", async () => {
  vi.stubEnv("PATH", "/no/such/folder");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await runTool("echo", ["found"])).toBe("found\n");
});
