import { expect, it } from "vitest";
import { unsupportedPlatformError } from "./platform-obstacle.ts";

it("unsupportedPlatformError() refers Windows users to WSL, only for commands that run pods", () => {
  expect(unsupportedPlatformError("dev", "win32")).toContain("wsl --install");
  expect(unsupportedPlatformError("start", "win32")).toBeUndefined();
  expect(unsupportedPlatformError("get", "win32")).toBeUndefined();
  expect(unsupportedPlatformError("dev", "darwin")).toBeUndefined();
});
