import { expect, it } from "vitest";
import { nodeRuntimePaths } from "./node-mounts.ts";

it("nodeRuntimePaths() adds the program, and library folders outside the system folders", () => {
  const maps = [
    "/opt/my env/bin/node",
    "/opt/my env/lib/libnode.so.127",
    "/opt/my env/lib/libuv.so.1.0.0",
    "/usr/lib/x86_64-linux-gnu/libc.so.6",
    "/home/ada/app/classic-level.node",
    "[heap]",
  ].map((path) => `7f00-7f01 r--p 00000000 08:01 42     ${path}\n`);
  const system = nodeRuntimePaths("/usr/bin/node", "");
  expect(system).not.toContain("/usr/bin/node");
  expect(nodeRuntimePaths("/opt/my env/bin/node", maps.join(""))).toEqual([
    ...system,
    "/opt/my env/bin/node",
    "/opt/my env/lib",
  ]);
});
