/** Streams a container's log and keeps only its errors. */
import { PODS } from "@sagong/api";
import { errorText } from "@sagong/base";
import { type ObjectSession, splitLines } from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import type { LogSearch, Reply } from "../why/questions.ts";
import { ErrorTally } from "../why/logs/error-tally.ts";

/** A busy node can be silent for several seconds. */
const TIMEOUT_MS = 15_000;

/** Never rejects: a log that cannot be read must not hide the rest of an answer. */
export async function readErrors(
  { calls, clock }: Pick<ObjectSession, "calls" | "clock">,
  { namespace, pod, isWhole, keepsAll, ...options }: LogSearch,
): Promise<Reply> {
  const path = resourcePath(PODS, { namespace, name: pod, subresource: "log" });
  const query = queryText({ ...options, timestamps: true });
  const timeout = new AbortController();
  const timer = clock.schedule(TIMEOUT_MS, () => timeout.abort());
  const tally = new ErrorTally(keepsAll);
  const reply = (gap?: string): Reply => ({ kind: "errors", errors: tally.errors, gap });
  let lines = 0;
  let bytes = 0;
  try {
    const body = await calls.withSignal(timeout.signal).withoutWarnings().stream(`${path}${query}`);
    for await (const line of splitLines(body)) {
      tally.add(line);
      lines++;
      bytes += Buffer.byteLength(line) + 1;
      if (bytes >= options.limitBytes)
        return reply(`its end is beyond the limit of ${options.limitBytes / 1024 / 1024} MiB`);
    }
    const isCut = isWhole && lines >= options.tailLines;
    return reply(isCut ? `only its last ${lines} lines were read` : undefined);
  } catch (error) {
    const isLate = timeout.signal.aborted;
    return reply(isLate ? `reading took more than ${TIMEOUT_MS / 1_000}s` : errorText(error));
  } finally {
    timer.cancel();
  }
}
