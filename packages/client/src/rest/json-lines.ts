/** Parses a stream of JSON lines. If the stream breaks, an incomplete last line is ignored. */
import type { Readable } from "node:stream";
import { readJson } from "@sagong/api/codec";

/** Maximum length of a line. Each event contains one object of at most 3 MiB in protobuf or JSON. */
const MAX_LINE_BYTES = 16 * 1024 * 1024;
const NEWLINE = 0x0a;

/** Throws `SyntaxError` if a complete line is not valid JSON, and `RangeError` if a line is too long. */
export async function* jsonLines(body: Readable): AsyncGenerator<unknown> {
  let rest: Buffer[] = [];
  let restBytes = 0;
  for await (const chunk of readUntilBroken(body)) {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      const line = Buffer.concat([...rest, chunk.subarray(start, end)]).toString("utf8");
      rest = [];
      restBytes = 0;
      start = end + 1;
      if (line.trim() !== "") yield readJson(line);
    }
    if (start === chunk.length) continue;
    rest.push(chunk.subarray(start));
    restBytes += chunk.length - start;
    if (restBytes > MAX_LINE_BYTES) {
      throw new RangeError(
        `Cannot read a line of ${restBytes} bytes and more, expected at most ${MAX_LINE_BYTES}`,
      );
    }
  }
}

/** The chunks until the stream ends or breaks. */
async function* readUntilBroken(body: Readable): AsyncGenerator<Buffer> {
  const chunks: AsyncIterator<Buffer> = body[Symbol.asyncIterator]();
  try {
    for (;;) {
      let next: IteratorResult<Buffer>;
      try {
        next = await chunks.next();
      } catch {
        return; // The connection is lost. The reader continues after the last event that it has received.
      }
      if (next.done) return;
      yield next.value;
    }
  } finally {
    body.destroy();
  }
}
