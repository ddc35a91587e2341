import { isApiError, PODS } from "@sagong/api";
import { type ObjectSession, splitLines } from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import type { ContainerLog, LogRun } from "../why/questions.ts";

/**
 * Number of log lines to read. Enough for a crash with its stack traces, because the cause is above
 * them.
 */
const LOG_LINES = 200;
/** A kubelet sends this with status 200 if the container was removed. */
const LOG_IS_GONE = "unable to retrieve container logs for ";
/** Status codes for a run that never was, or whose log is gone. */
const NO_SUCH_RUN = [400, 404, 410];

/** Reads the last lines of the first run that has any. Rejects with `ApiError` if logs are refused. */
export async function readLog(
  calls: ObjectSession["calls"],
  log: ContainerLog,
): Promise<readonly string[]> {
  // A restart makes the current run the previous one. Only this order of requests cannot miss it.
  const current = log.runs.includes("current") ? await readRun(calls, log, "current") : [];
  for (const run of log.runs) {
    const lines = run === "current" ? current : await readRun(calls, log, run);
    if (lines.length > 0) return lines;
  }
  return [];
}

async function readRun(
  calls: ObjectSession["calls"],
  { namespace, pod, container }: ContainerLog,
  run: LogRun,
): Promise<readonly string[]> {
  const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
  const previous = run === "previous" || undefined;
  const query = queryText({ container, previous, tailLines: LOG_LINES });
  const found: string[] = [];
  try {
    for await (const line of splitLines(await calls.withoutWarnings().stream(`${path}${query}`)))
      found.push(line);
  } catch (error) {
    if (!isApiError(error) || !NO_SUCH_RUN.includes(error.code)) throw error;
  }
  return found[0]?.startsWith(LOG_IS_GONE) ? [] : found;
}
