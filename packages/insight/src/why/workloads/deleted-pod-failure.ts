/** Decides whether a pod had failed when it was deleted. Pure. */
import type { ContainerStatus, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import type { LogRun } from "../questions.ts";

export interface PodFailure {
  readonly container: string;
  /** The run whose log tells about the failure. */
  readonly run: LogRun;
  /** Rest of a sentence that begins with the container. */
  readonly text: string;
}

/** An earlier crash was no crash loop: the longest wait for a restart is five minutes. */
const RECENT_MS = 10 * 60_000;
/** A container that is not ready after less time may just have been starting. */
const STARTING_MS = 30_000;
const SIGTERM_CODE = 143;

/** `pod` is the state before the deletion, which itself ends containers with signals. */
export function findFailure({ spec, status }: Pod, deletedAtMs: number): PodFailure | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  const [first] = [
    ...[...initContainerStatuses, ...containerStatuses]
      .filter((one) => !wasStoppedFromOutside(one, spec))
      .flatMap((one) => crashOf(one, deletedAtMs)),
    ...containerStatuses.flatMap((one) => unreadinessOf(one, deletedAtMs)),
  ];
  return first;
}

/** Without a probe that ends it, a container gets SIGTERM only from a user or from a node that stops. */
function wasStoppedFromOutside(
  { name, state, lastState }: ContainerStatus,
  spec: PodSpec | undefined,
): boolean {
  if (!state?.running || lastState?.terminated?.exitCode !== SIGTERM_CODE) return false;
  const container = spec?.containers.find((one) => one.name === name);
  return container !== undefined && !container.livenessProbe && !container.startupProbe;
}

function crashOf(status: ContainerStatus, deletedAtMs: number): readonly PodFailure[] {
  const { name: container, state, lastState } = status;
  const ended = state?.terminated ?? lastState?.terminated;
  if (!ended || ended.exitCode === 0) return [];
  if (state?.running && deletedAtMs - Date.parse(ended.finishedAt ?? "") > RECENT_MS) return [];
  const text =
    ended.reason === "OOMKilled" ? "ran out of memory" : `ended with exit code ${ended.exitCode}`;
  return [{ container, run: state?.terminated ? "current" : "previous", text }];
}

function unreadinessOf(status: ContainerStatus, deletedAtMs: number): readonly PodFailure[] {
  const { name: container, state, ready } = status;
  const ranMs = deletedAtMs - Date.parse(state?.running?.startedAt ?? "");
  return !ready && ranMs >= STARTING_MS
    ? [{ container, run: "current", text: "was not ready" }]
    : [];
}
