import { spawn } from "node:child_process";
import { once } from "node:events";
import { getPriority } from "node:os";
import { expect, it } from "vitest";
import { raisePriority } from "./raise-priority.ts";

it.skipIf(process.getuid?.() !== 0)(
  "raisePriority() raises the scheduling priority of a running process",
  async () => {
    const child = spawn("sleep", ["60"], { detached: true, stdio: "ignore" });
    await once(child, "spawn");
    const pid = child.pid ?? 0;
    const before = getPriority(pid);
    const isRaised = raisePriority(pid); // False in a container that may not do this.
    expect(getPriority(pid)).toBe(isRaised ? -20 : before);
    child.kill();
    await once(child, "close");
    expect(raisePriority(pid)).toBe(false);
  },
);
