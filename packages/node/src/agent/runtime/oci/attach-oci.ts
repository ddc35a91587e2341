/**
 * The streams of a running container for one `kubectl attach` client. Output is read from the
 * container's log, which the monitor writes without delay.
 */
import { statSync } from "node:fs";
import { PassThrough, type Writable } from "node:stream";
import { type Clock, delay } from "@sagong/base";
import { waitForDrain } from "@sagong/base/real";
import { parseCriLine } from "../../logs/log-query.ts";
import { type Position, recordsFrom } from "../../logs/log-records.ts";
import { type LogFile, openNewest, openNext } from "../../logs/open-log-files.ts";
import type { ContainerStreams, TerminalSize } from "../model/container-streams.ts";

export interface AttachTarget {
  readonly logPath: string;
  readonly stdin: Writable | undefined;
  readonly resize: (size: TerminalSize) => void;
  readonly tty: boolean;
  readonly isRunning: () => boolean;
  readonly clock: Clock;
}

/** Short interval, because people wait for the echo of their typing. */
const POLL_MS = 15;

export function attachOci(place: AttachTarget): ContainerStreams {
  const { logPath, stdin, resize, tty } = place;
  const stdout = new PassThrough();
  const stderr = tty ? undefined : new PassThrough();
  const closed = new AbortController();
  const begin = statSync(logPath, { throwIfNoEntry: false })?.size ?? 0;
  followLog(place, { offset: begin }, { stdout, stderr: stderr ?? stdout, signal: closed.signal })
    .catch((error: Error) => stdout.destroy(error))
    .finally(() => {
      stdout.end();
      stderr?.end();
    });
  return {
    stdin,
    stdout,
    stderr,
    resize: (size) => {
      if (tty) resize(size);
    },
    close: () => {
      closed.abort();
      stdin?.destroy();
    },
  };
}

interface Output {
  readonly stdout: PassThrough;
  readonly stderr: PassThrough;
  readonly signal: AbortSignal;
}

async function followLog(
  { logPath, isRunning, clock }: AttachTarget,
  position: Position,
  { stdout, stderr, signal }: Output,
): Promise<void> {
  let file = await openNewest(logPath);
  let next: LogFile | undefined;
  try {
    while (file && !signal.aborted) {
      // Checked before reading, so that output written just before the end is still read.
      const isLast = !isRunning();
      for await (const record of recordsFrom(file.handle, position)) {
        const line = parseCriLine(record);
        if (!line) continue;
        const text = Buffer.from(line.partial ? line.text : `${line.text}\n`, "latin1");
        const target = line.stream === "stderr" ? stderr : stdout;
        if (!target.write(text)) await waitForDrain(target);
        if (signal.aborted) return;
      }
      if (next) {
        // Records that were written during the rotation have been read too.
        await file.handle.close();
        [file, next] = [next, undefined];
        position.offset = 0;
        continue;
      }
      next = await openNext(logPath, file);
      if (next) continue;
      if (isLast) return;
      await delay(clock, POLL_MS);
    }
  } finally {
    for (const one of [file, next]) await one?.handle.close();
  }
}
