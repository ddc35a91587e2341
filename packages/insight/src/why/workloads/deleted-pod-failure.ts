/** Decides whether a pod had failed when it was deleted. Pure. */
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import type { LogRun } from "../questions.js";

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

/** `pod` is the state before the deletion, which itself ends containers with signals. */
export function findFailure({ status }: Pod, deletedAtMs: number): PodFailure | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  const [first] = [
    ...[...initContainerStatuses, ...containerStatuses].flatMap((one) => crashOf(one, deletedAtMs)),
    ...containerStatuses.flatMap((one) => unreadinessOf(one, deletedAtMs)),
  ];
  return first;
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
