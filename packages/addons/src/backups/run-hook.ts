/** Runs a backup hook in the first container of a pod, with a file as its input or output. */
import { createReadStream, createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { withPipefail } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock } from "@sagong/base";
import type { ContainerRuntime } from "@sagong/node/runtime";
import { parseBackupHook } from "../annotations/index.ts";
import { OutputTail } from "./output-tail.ts";

export interface HookCall {
  readonly pod: Pod;
  /** `dump` writes the file, and `restore` reads it. */
  readonly kind: "dump" | "restore";
  readonly hook: string;
  readonly file: string;
}

export interface HookDependencies {
  readonly runtime: Pick<
    ContainerRuntime,
    "copyContainerFolder" | "exec" | "listContainers" | "listPodSandboxes"
  >;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const HOOK_TIMEOUT_MS = 6 * 3_600_000;
const STDERR_MAX_BYTES = 4_096;

/** Rejects unless the hook ends with exit code 0. */
export async function runHook(call: HookCall, dependencies: HookDependencies): Promise<void> {
  const { pod, kind, hook, file } = call;
  const { runtime, clock } = dependencies;
  const about = `the ${kind} hook of pod ${pod.metadata.name}`;
  const id = await findRunningContainer(pod, runtime);
  if (id === undefined) throw new Error(`${about} cannot run, because its container does not run`);
  const command = withPipefail(parseBackupHook(hook));
  const child = await runtime.exec(id, { command, stdin: kind === "restore", tty: false });
  const timeout = new AbortController();
  const timer = clock.schedule(HOOK_TIMEOUT_MS, () =>
    timeout.abort(new Error(`${about} did not end within ${HOOK_TIMEOUT_MS / 3_600_000} hours`)),
  );
  const signal = AbortSignal.any([dependencies.signal, timeout.signal]);
  const close = (): void => child.close();
  signal.addEventListener("abort", close);
  const stderr = new OutputTail(child.stderr, STDERR_MAX_BYTES);
  const input = child.stdin && createReadStream(file);
  try {
    signal.throwIfAborted();
    // A hook may end before it has read its input. Its exit code then decides.
    if (child.stdin) input?.pipe(child.stdin.on("error", () => input.destroy()));
    const inputFailure = new Promise<never>((_done, fail) => input?.once("error", fail));
    const output =
      kind === "dump"
        ? pipeline(child.stdout, createWriteStream(file, { mode: 0o600 }), { signal })
        : child.stdout.resume();
    const [code] = await Promise.race([Promise.all([child.exited, output]), inputFailure]);
    signal.throwIfAborted();
    if (code !== 0) throw new Error(`${about} ended with exit code ${code}: ${stderr.summary}`);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    timer.cancel();
    signal.removeEventListener("abort", close);
    input?.destroy();
    close();
  }
}

async function findRunningContainer(
  { metadata, spec }: Pod,
  runtime: HookDependencies["runtime"],
): Promise<string | undefined> {
  const sandboxes = await runtime.listPodSandboxes();
  const sandbox = sandboxes.find(({ config }) => config.uid === metadata.uid);
  return (await runtime.listContainers()).find(
    ({ sandboxId, name, phase }) =>
      sandboxId === sandbox?.id && name === spec?.containers[0]?.name && phase === "running",
  )?.id;
}
