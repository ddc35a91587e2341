import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { realClock } from "../real-clock.ts";
import { pollPipeEnd } from "./poll-pipe-end.ts";

it("pollPipeEnd() delivers late output, and ends a stream that gets no events with its last writer", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-pipe-"));
  const path = join(folder, "pipe");
  execFileSync("mkfifo", [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY);
  onTestFinished(() => {
    closeSync(reader);
    rmSync(folder, { recursive: true });
  });
  const stream = new Readable({ read: () => {} });

  pollPipeEnd(stream, reader, { clock: realClock(), isNeeded: true });
  writeSync(writer, "late");
  closeSync(writer);
  expect(await text(stream)).toBe("late");
});
