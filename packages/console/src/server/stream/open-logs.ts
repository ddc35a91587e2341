/**
 * Streams the logs of all pods of an object. New pods and restarted containers are added, so the
 * stream continues during a rollout. The stream begins with the end of the previous run. For a
 * deleted pod and for a past moment, the lines are sent once. An object without pods begins with the
 * lines of its last deleted pod.
 */
import { stripVTControlCharacters } from "node:util";
import { ifFound, isApiError, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { delay, errorText } from "@sagong/base";
import {
  type ApiCalls,
  findDeletedPod,
  findDeletedPodsOf,
  splitLines,
} from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { type ContainerRun, containerRuns } from "../../logs/container-runs.ts";
import { MAX_LINES } from "../../logs/log-buffer.ts";
import type { LogLine, LogsRequest } from "../../protocol/logs.ts";
import { findPods } from "../find-pods.ts";
import type { Part } from "./part.ts";

interface LogReader {
  readonly calls: ApiCalls;
  readonly namespace: string | undefined;
  readonly signal: AbortSignal;
  /** The latest line of each container. An interrupted log continues after it. */
  readonly after: Record<string, string>;
  readonly add: (line: LogLine) => Promise<void>;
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
/** Maximum number of past runs. The API server reads the history for each, one after the other. */
const MAX_PAST_RUNS = 20;

export async function followLogs({ place, after }: LogsRequest, part: Part<"logs">): Promise<void> {
  const { cluster, send, signal } = part;
  const { session } = cluster;
  const { add, flush } = createLineQueue(part);
  const reader = {
    calls: session.calls,
    namespace: place.namespace,
    signal,
    after: { ...after },
    add,
  };
  const end = async (why: "past" | "deleted", missing: readonly string[]): Promise<void> => {
    await flush();
    await send({ lines: [], end: why, missing });
  };
  if (cluster.isPast) {
    const { pods } = await findPods(place, cluster);
    return end("past", await readPastRuns(pods, reader));
  }
  /** Keys of the runs whose logs were opened. */
  const opened = new Set<string>();
  /** A log that fails is opened again in the next round. The others go on. */
  const failures: string[] = [];
  for (let round = 0; !signal.aborted; round++) {
    const found = await ifFound(findPods(place, cluster));
    if (!found) break;
    await send({ lines: [], end: null, missing: failures.splice(0) });
    if (round === 0 && found.pods.length === 0) {
      const [deleted] = await findDeletedPodsOf(session, found.object);
      if (deleted) await readPastRuns([deleted.last.pod], { ...reader, calls: deleted.last.calls });
    }
    for (const run of found.pods.flatMap(containerRuns)) {
      if (opened.has(run.key) || opened.size >= MAX_RUNS) continue;
      opened.add(run.key);
      readLog(run, reader).catch((error: unknown) => {
        opened.delete(run.key);
        failures.push(`${run.pod}/${run.container}: ${errorText(error)}`);
      });
    }
    await delay(session.clock, SEARCH_MS, signal);
  }
  if (signal.aborted) return;
  const key = { namespace: place.namespace, name: place.name };
  const isUnread = place.type === "pods" && opened.size === 0;
  const { last } = (isUnread ? await findDeletedPod(session, key) : undefined) ?? {};
  const missing = last ? await readPastRuns([last.pod], { ...reader, calls: last.calls }) : [];
  return end("deleted", missing);
}

/** Collects lines, and sends them to the page in batches. */
function createLineQueue({
  cluster,
  send,
  signal,
  fail,
}: Part<"logs">): Pick<LogReader, "add"> & { readonly flush: () => Promise<void> } {
  const waiting: LogLine[] = [];
  /** Resolves when the page has taken the waiting lines. */
  let sent: Promise<void> | undefined;
  const sendWaiting = async (): Promise<void> => {
    await delay(cluster.session.clock, SEND_MS, signal);
    sent = undefined;
    await send({ lines: waiting.splice(0) });
  };
  return {
    add: async (line) => {
      waiting.push(line);
      sent ??= sendWaiting().catch(fail);
      if (waiting.length >= MAX_WAITING) await sent;
    },
    flush: async () => sent,
  };
}

/** Resolves with sentences about the lines that are missing. */
async function readPastRuns(pods: readonly Pod[], reader: LogReader): Promise<readonly string[]> {
  const runs = pods.flatMap(containerRuns);
  const missing = new Set<string>();
  if (runs.length > MAX_PAST_RUNS)
    missing.add(`only ${MAX_PAST_RUNS} of ${runs.length} runs of containers are shown`);
  const quiet = { ...reader, calls: reader.calls.withoutWarnings() };
  for (const run of runs.slice(0, MAX_PAST_RUNS)) {
    const refusal = await readLog(run, quiet);
    if (refusal !== undefined) missing.add(refusal);
  }
  return [...missing];
}

/** Resolves with the server's message if the log is gone. */
async function readLog(
  { pod, container, isPrevious }: ContainerRun,
  { calls, namespace, signal, after, add }: LogReader,
): Promise<string | undefined> {
  const name = `${pod}/${container}`;
  const known = after[name];
  const query = queryText({
    container,
    timestamps: true,
    tailLines: known === undefined ? TAIL_LINES : MAX_LINES,
    sinceTime: known?.replace(/\.\d+/, ""),
    ...(isPrevious ? { previous: true } : { follow: true }),
  });
  const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
  try {
    for await (const line of splitLines(await calls.stream(`${path}${query}`, signal))) {
      const end = line.indexOf(" ");
      const time = line.slice(0, end);
      if (known !== undefined && time <= known) continue;
      if (!isPrevious) after[name] = time;
      await add({ time, pod, container, text: stripVTControlCharacters(line.slice(end + 1)) });
    }
    return undefined;
  } catch (error) {
    if (!isApiError(error, "BadRequest", "NotFound")) throw error;
    return error.message;
  }
}
