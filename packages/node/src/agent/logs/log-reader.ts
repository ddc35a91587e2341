/**
 * Reads a container's CRI log, including rotated files, and follows it while the container runs.
 * Memory use is bounded, and only the requested part of a long log is read: `tailLines` counts back
 * from the end.
 */
import { type Clock, sleep } from "@sagong/base";
import { type LogFile, openLogFiles, openNext, openOldest } from "./open-log-files.ts";
import { type LogQuery, parseCriLine, renderLine, matchesLogQuery } from "./log-query.ts";
import { type Position, recordsBackwards, recordsFrom } from "./log-records.ts";

export interface LogSource {
  readonly path: string;
  /** False if no more lines can follow. */
  isRunning(): Promise<boolean>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Interval at which a followed log is checked for new lines. */
const POLL_MS = 100;

/** Yields the selected lines. Ends at the end of the log or, with `follow`, when the container has ended. */
export async function* readLog(source: LogSource, query: LogQuery): AsyncGenerator<Buffer> {
  let left = query.limitBytes ?? Number.POSITIVE_INFINITY;
  // A long line has several records, but only one timestamp.
  let isLineStart = true;
  for await (const record of readSelectedLines(source, query)) {
    const line = parseCriLine(record);
    if (!line || !matchesLogQuery(line, query)) continue;
    const bytes = Buffer.from(renderLine(line, { query, isLineStart }), "latin1");
    isLineStart = !line.partial;
    yield bytes.subarray(0, left);
    left -= bytes.length;
    if (left <= 0) return;
  }
}

async function* readSelectedLines(source: LogSource, query: LogQuery): AsyncGenerator<string> {
  const files = await openLogFiles(source.path);
  try {
    const start = await findStartPosition(files, query);
    let position: Position = { offset: 0 };
    for (const [index, { handle }] of files.entries()) {
      if (index < start.index) continue;
      position = { offset: index === start.index ? start.offset : 0 };
      yield* recordsFrom(handle, position);
    }
    const last = files.pop();
    await Promise.all(files.splice(0).map(({ handle }) => handle.close()));
    if (last) files.push(last);
    if (query.follow) yield* follow(source, files, position);
  } finally {
    await Promise.all(files.map(({ handle }) => handle.close()));
  }
}

interface StartPosition {
  readonly index: number;
  readonly offset: number;
}

/** Returns the earliest position where the first requested line can start. */
async function findStartPosition(
  files: readonly LogFile[],
  query: LogQuery,
): Promise<StartPosition> {
  const { tailLines, sinceMs = 0 } = query;
  const recent = files.findIndex(({ modifiedAtMs }) => modifiedAtMs >= sinceMs);
  const first = { index: recent < 0 ? files.length - 1 : recent, offset: 0 };
  if (tailLines === undefined) return first;
  let left = tailLines;
  for (let index = files.length - 1; index >= first.index; index--) {
    const file = files[index];
    if (!file) break;
    if (left === 0) return { index, offset: (await file.handle.stat()).size };
    for await (const { record, offset } of recordsBackwards(file.handle)) {
      const line = parseCriLine(record);
      if (line && matchesLogQuery(line, query) && --left === 0) return { index, offset };
    }
  }
  return first;
}

/**
 * Yields new records. `files` holds the current file, or is empty if no file exists yet. The caller
 * closes that file.
 */
async function* follow(
  source: LogSource,
  files: LogFile[],
  position: Position,
): AsyncGenerator<string> {
  const { path, clock, signal } = source;
  let isRotated = false;
  for (;;) {
    // Checked before reading, so that lines written just before the container's end are still read.
    const running = await source.isRunning();
    const [file] = files;
    if (file) yield* recordsFrom(file.handle, position);
    const next = file ? await openNext(path, file) : await openOldest(path);
    // Records may still have been written during the rename, so the old file is read once more.
    if (next && file && !isRotated && running) {
      isRotated = true;
      await next.handle.close();
    } else if (next) {
      isRotated = false;
      files.splice(0, 1, next);
      await file?.handle.close();
      position.offset = 0;
      continue;
    }
    if ((!running && !next) || signal.aborted) return;
    await sleep(clock, POLL_MS, signal);
  }
}
