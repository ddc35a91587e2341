/** Keeps the end of a program's output. */
import type { Readable } from "node:stream";

const SUMMARY_LINES = 3;
const LINE_MAX_CHARS = 240;

export class OutputTail {
  #bytes = Buffer.alloc(0);

  constructor(stream: Readable | undefined, limitBytes: number) {
    stream?.on("data", (chunk: Buffer) => {
      this.#bytes = Buffer.concat([this.#bytes, chunk]).subarray(-limitBytes);
    });
  }

  get text(): string {
    return this.#bytes.toString();
  }

  get summary(): string {
    return summarizeOutput(this.text);
  }
}

/** The last lines as one line, without the stack traces and retries of restic. */
export function summarizeOutput(text: string): string {
  const lines = text
    .split(/\r?\n/)
    .filter(
      (line) =>
        line.trim() !== "" && !/^(?:\t|github\.com\/|golang\.org\/|main\.|runtime\.)/.test(line),
    )
    .map((line) =>
      line
        .replace(/^Fatal: /, "")
        .trim()
        .slice(0, LINE_MAX_CHARS),
    );
  return [...new Set(lines)].slice(-SUMMARY_LINES).join("; ");
}
