import { expect, it } from "vitest";
import { unsupportedPlatformError } from "./platform-obstacle.js";

it("unsupportedPlatformError() refers Windows users to WSL, only for commands that run pods", () => {
  expect(unsupportedPlatformError("start", "win32")).toContain("wsl --install");
  expect(unsupportedPlatformError("start", "win32", ["--in", "docker"])).toBeUndefined();
  expect(unsupportedPlatformError("start", "win32", ["--insecure-registry"])).toContain(
    "--in docker",
  );
  expect(unsupportedPlatformError("get", "win32")).toBeUndefined();
  expect(unsupportedPlatformError("start", "darwin")).toBeUndefined();
});
