import { expect, it } from "vitest";
import { platformObstacle } from "./platform-obstacle.js";

it("platformObstacle() refers Windows users to WSL, only for commands that run pods", () => {
  expect(platformObstacle("start", "win32")).toContain("wsl --install");
  expect(platformObstacle("start", "win32", ["--in", "docker"])).toBeUndefined();
  expect(platformObstacle("start", "win32", ["--insecure-registry"])).toContain("--in docker");
  expect(platformObstacle("get", "win32")).toBeUndefined();
  expect(platformObstacle("start", "darwin")).toBeUndefined();
});
