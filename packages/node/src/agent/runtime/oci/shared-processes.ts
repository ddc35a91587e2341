/**
 * The PID namespace and shared memory that a pod's containers share (`shareProcessNamespace`). A
 * PID namespace exists as long as its first process does. Here, the first process is a shell that
 * outlives the agent. Like every first process, it must adopt orphaned processes.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { type Clock, delay } from "@sagong/base";
import {
  identifyProcess,
  isSameProcess,
  type ProcessIdentity,
  signalProcess,
} from "@sagong/base/real";
import { readRecordFile, writeRecordFile } from "../../record-file.ts";
import { childrenOf } from "../proc-files.ts";
import { RuntimeError } from "../runtime.ts";
import { TOOL_ENVIRONMENT } from "./runc.ts";
import type { NamespaceSpec } from "./spec/runtime-spec.ts";

const RECORD = "first-process.json";
const FIRST = "while :; do sleep 86400 & wait $!; done";
const START_MS_MAX = 10_000;
const POLL_MS = 5;

/**
 * Creates the namespaces of the sandbox with this folder. Idempotent while their first process is
 * running.
 */
export async function createSharedNamespaces(
  folder: string,
  { clock, userNamespace }: { readonly clock: Clock; readonly userNamespace: string | undefined },
): Promise<void> {
  if (sharedNamespaces(folder).pid !== undefined) return;
  const words = ["--pid", "--ipc", "--fork", "/bin/sh", "-c", FIRST, "sagong-pause", folder];
  const [program, ...more] = [
    ...(userNamespace === undefined ? [] : ["nsenter", `--user=${userNamespace}`, "--"]),
    "unshare",
  ];
  const parent = spawn(program, [...more, ...words], {
    env: TOOL_ENVIRONMENT,
    detached: true,
    stdio: "ignore",
  });
  const failed = new Promise<Error>((resolve) => void parent.once("error", resolve));
  parent.unref();
  const first = await Promise.race([waitForInitProcess(parent.pid, clock), failed]);
  if (first instanceof Error || first === undefined) {
    const why = first?.message ?? "its first process did not start";
    throw new RuntimeError("SandboxError", `failed to share process ids in the pod: ${why}`);
  }
  writeRecordFile(join(folder, RECORD), first);
}

/** Returns the shared namespaces. Empty if each container has its own. */
export function sharedNamespaces(
  folder: string,
): Readonly<Partial<Record<NamespaceSpec["type"], string>>> {
  const first = readInitProcess(folder);
  if (!first || !isSameProcess(first)) return {};
  return { pid: `/proc/${first.pid}/ns/pid`, ipc: `/proc/${first.pid}/ns/ipc` };
}

/** Kills the first process, which ends all processes in the namespace. */
export function killSharedInitProcess(folder: string): void {
  const first = readInitProcess(folder);
  if (first && isSameProcess(first)) signalProcess(first.pid, "SIGKILL");
}

async function waitForInitProcess(
  parent: number | undefined,
  clock: Clock,
): Promise<ProcessIdentity | undefined> {
  const untilMs = clock.monotonicMs() + START_MS_MAX;
  while (parent !== undefined && clock.monotonicMs() < untilMs) {
    const [child] = childrenOf(parent);
    const found = child === undefined ? undefined : identifyProcess(child);
    if (found) return found;
    await delay(clock, POLL_MS);
  }
  return undefined;
}

function readInitProcess(folder: string): ProcessIdentity | undefined {
  return readRecordFile(join(folder, RECORD));
}
