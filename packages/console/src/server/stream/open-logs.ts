/**
 * Streams the logs of all pods of an object. New pods and restarted containers are added, so the
 * stream continues during a rollout. The stream begins with the end of the previous run.
 */
import { isApiError, PODS } from "@sagong/api";
import { delay } from "@sagong/base";
import { type ObjectSession, splitLines } from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { type ContainerRun, containerRuns } from "../../logs/container-runs.js";
import type { LogLine } from "../../protocol/logs.js";
import type { ObjectLocation } from "../../protocol/objects.js";
import { findPods } from "../find-pods.js";
import type { FollowOptions } from "./part-options.js";

interface LogsRequest {
  readonly id: number;
  readonly place: ObjectLocation;
}

/** Time between two searches for new pods. */
const SEARCH_MS = 2_000;
const SEND_MS = 100;
/** Number of existing lines to send per container when the stream opens. */
const TAIL_LINES = 200;
/** Maximum number of lines queued for the page. Above this limit, the logs are read more slowly. */
const MAX_WAITING = 2_000;
/** Maximum number of containers that are followed at a time. */
const MAX_RUNS = 200;

export async function followLogs(
  { id, place }: LogsRequest,
  options: FollowOptions,
): Promise<void> {
  const { cluster, send, signal, fail } = options;
  const waiting: LogLine[] = [];
  /** Resolves when the page has taken the waiting lines. */
  let sent: Promise<void> | undefined;
  const sendWaiting = async (): Promise<void> => {
    await delay(cluster.session.clock, SEND_MS, signal);
    sent = undefined;
    await send({ kind: "logs", id, lines: waiting.splice(0) });
  };
  const add = async (line: LogLine): Promise<void> => {
    waiting.push(line);
    sent ??= sendWaiting().catch(fail);
    if (waiting.length >= MAX_WAITING) await sent;
  };
  /** Keys of the runs whose logs were opened. */
  const opened = new Set<string>();
  while (!signal.aborted) {
    const { session } = cluster;
    const { pods } = await findPods(place, cluster);
    for (const run of pods.flatMap(containerRuns)) {
      if (opened.has(run.key) || opened.size >= MAX_RUNS) continue;
      opened.add(run.key);
      readLog(run, { ...session, namespace: place.namespace, signal }, add).catch(fail);
    }
    await delay(session.clock, SEARCH_MS, signal);
  }
}

async function readLog(
  { pod, container, isPrevious }: ContainerRun,
  {
    calls,
    namespace,
    signal,
  }: Pick<ObjectSession, "calls"> &
    Pick<ObjectLocation, "namespace"> & { readonly signal: AbortSignal },
  add: (line: LogLine) => Promise<void>,
): Promise<void> {
  const query = queryText({
    container,
    timestamps: true,
    tailLines: TAIL_LINES,
    ...(isPrevious ? { previous: true } : { follow: true }),
  });
  const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
  try {
    for await (const line of splitLines(await calls.stream(`${path}${query}`, signal))) {
      const end = line.indexOf(" ");
      await add({ time: line.slice(0, end), pod, container, text: line.slice(end + 1) });
    }
  } catch (error) {
    if (!isApiError(error, "BadRequest", "NotFound")) throw error; // Otherwise the log is gone.
  }
}
