import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { expect, it, onTestFinished } from "vitest";
import { type HookCall, type HookDependencies, runHook } from "./run-hook.ts";

type ExecRequest = Parameters<HookDependencies["runtime"]["exec"]>[1];

it.each([
  ["dump", "cat /missing | gzip"],
  ["dump", '["/bin/sh", "-ec", "cat /missing | gzip"]'],
  ["restore", "gzip -d | cat"],
] as const)("runHook() fails for the %s hook %s", async (kind, hook) => {
  await expect(runOnHost(kind, hook)).rejects.toThrow("ended with exit code 1");
});

it.each([
  "false | cat || (echo 'a|b' | gzip) 2>&1 | gzip -d",
  '["sh", "-c", "echo $1 | cat", "name", "a|b"]',
  '["echo", "a|b"]',
])("runHook() saves the output of %s", async (hook) => {
  expect(await runOnHost("dump", hook)).toBe("a|b\n");
});

/** Returns the content of the dump's file. */
async function runOnHost(kind: HookCall["kind"], hook: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-hook-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "dump");
  writeFileSync(file, "not compressed");
  const runtime = {
    listPodSandboxes: () => [],
    listContainers: () => [{ id: "db", phase: "running" }],
    exec: (_id: string, { command: [program = "", ...args], stdin }: ExecRequest) => {
      const child = spawn(program, args, { stdio: [stdin ? "pipe" : "ignore", "pipe", "pipe"] });
      const exited = once(child, "close").then(() => child.exitCode);
      return Object.assign(child, { exited, close: () => child.kill() });
    },
  };
  const { signal } = new AbortController();
  const dependencies: unknown = { runtime, clock: new VirtualClock(), signal };
  // A hook uses no other field of the runtime's answers.
  await runHook({ pod: { metadata: {} }, kind, hook, file }, dependencies as HookDependencies);
  return readFileSync(file, "utf8");
}
