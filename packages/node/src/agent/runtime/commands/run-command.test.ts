import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { runCommand } from "./run-command.ts";

const warned = vi.fn<(warning: Error) => void>();
beforeEach(() => void process.on("warning", warned));
afterEach(() => void process.off("warning", warned));

it("runs the probes of many containers at once, without a warning in the node's log", async () => {
  const { signal } = new AbortController();
  const options = { cwd: "/", env: {}, timeoutMs: 60_000, clock: realClock(), group: undefined };
  const all = Array.from({ length: 12 }, () =>
    runCommand(["/usr/bin/true"], { ...options, signal }),
  );
  expect((await Promise.all(all)).map(({ exitCode }) => exitCode)).toEqual(Array(12).fill(0));
  expect(warned).not.toHaveBeenCalled();
});
