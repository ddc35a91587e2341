/** Runs the container of the verb `run`, and prints its output. */
import { serviceState, serviceStateText } from "@sagong/addons/annotations";
import { ifFound, PODS } from "@sagong/api";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { errorText, sleep } from "@sagong/base";
import { printError } from "@sagong/base/terminal";
import type { LogSource, PodCommand } from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { isRunning } from "../../project/project-apps.ts";
import { podProblemText, podReadinessProblem } from "../../readiness/pod-problem.ts";
import { type OneOffOptions, oneOffPod } from "./one-off-pod.ts";
import { followPods } from "./project-pods.ts";

export interface OneOffRun
  extends Omit<OneOffOptions, "namespace" | "label">, Pick<PodCommand, "stdout" | "stderr"> {
  /** Whether to remove the container at its end. An interrupted one is always removed. */
  readonly rm: boolean;
  /** Aborted by Ctrl-C. The session must outlive it. */
  readonly interrupt: AbortSignal;
  /** Connects the user's input to the container. */
  readonly attach: (session: Session, source: LogSource) => Promise<unknown>;
}

/** Time for the end of a program to show, after its input was refused. */
const EXIT_NOTICE_MS = 5_000;

/** Resolves with the container's exit code. */
export async function runOneOff(
  session: Session,
  template: PodTemplateSpec,
  run: OneOffRun & Pick<OneOffOptions, "label">,
): Promise<number> {
  const { calls, namespace } = session;
  const { metadata } = await calls.create(PODS, oneOffPod(template, { ...run, namespace }));
  const { name = "" } = metadata;
  const source = { namespace, pod: name, container: template.spec?.containers[0]?.name ?? "" };
  let hasEnded = false;
  try {
    const exitCode = await followLogUntilExit(withSignal(session, run.interrupt), source, run);
    hasEnded = true;
    return exitCode;
  } finally {
    if (run.rm || !hasEnded) await ifFound(calls.delete(PODS, { namespace, name }, {}));
  }
}

/**
 * Resolves with the container's exit code. The output comes from its log, because a program may
 * print or even end before anybody can attach to it.
 */
async function followLogUntilExit(
  session: Session,
  source: LogSource,
  { service, attach, stdout, stderr }: OneOffRun,
): Promise<number> {
  const { io, calls, signal } = session;
  const { namespace, pod: name, container } = source;
  const exitCodeOf = (pod: Pod, pods: readonly Pod[]): number | undefined => {
    const state = serviceState(pod, pods);
    return state.kind === "exited" ? state.exitCode : undefined;
  };
  const started = await waitForPod(session, { name, service }, (pod, pods) =>
    isRunning(pod) || exitCodeOf(pod, pods) !== undefined ? pod : undefined,
  );
  const { reason, message } = started.status?.containerStatuses?.[0]?.state?.terminated ?? {};
  if (reason === "StartError") printError(io, `error: ${service} cannot start: ${message}`);
  const ending = new AbortController();
  const attached = { ...session, calls: calls.withSignal(ending.signal) };
  const input = isRunning(started) ? attach(attached, source) : undefined;
  const inputEnd = input?.catch(async (error: unknown) => {
    // The program may end before its input is connected.
    await sleep(session.clock, EXIT_NOTICE_MS, ending.signal);
    const isOver = ending.signal.aborted || signal.aborted;
    if (!isOver) printError(io, `error: the input of ${service} is lost: ${errorText(error)}`);
  });
  try {
    const path = resourcePath(PODS, { namespace, name, subresource: "log" });
    const copy = async (stream: string, print: (bytes: Uint8Array) => void): Promise<void> => {
      const body = await calls.stream(`${path}${queryText({ container, stream, follow: true })}`);
      for await (const bytes of body) print(bytes);
    };
    await Promise.all([copy("Stdout", stdout), copy("Stderr", stderr)]);
    return await waitForPod(session, { name, service }, exitCodeOf);
  } finally {
    ending.abort();
    await inputEnd;
  }
}

/** Resolves with the first defined result of `read`. Rejects if the pod cannot reach that state. */
async function waitForPod<T>(
  session: Session,
  { name, service }: { readonly name: string; readonly service: string },
  read: (pod: Pod, pods: readonly Pod[]) => T | undefined,
): Promise<T> {
  for await (const pods of followPods(session, session.namespace)) {
    const pod = pods.find(({ metadata }) => metadata.name === name);
    if (!pod) break;
    const result = read(pod, pods);
    if (result !== undefined) return result;
    const state = serviceState(pod, pods);
    if (state.kind === "blocked")
      throw new CommandError(`${service} is ${serviceStateText(state)}`);
    const trouble = state.kind === "starting" ? podReadinessProblem(pod) : undefined;
    const { message } = pod.status?.containerStatuses?.[0]?.state?.waiting ?? {};
    if (trouble)
      throw new CommandError(`${service} cannot start: ${message ?? podProblemText(trouble)}`);
  }
  throw new CommandError(`the container of ${service} was removed before its end`);
}
