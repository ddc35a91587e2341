/**
 * A log file with a size limit. At `LIMIT_BYTES`, the file is renamed to `<file>.1`, replacing any
 * older `<file>.1`, and a new file begins. Errors never reach the writer. The first error is
 * reported, and text is dropped until writing works again.
 */
import { createWriteStream, existsSync, openSync, statSync } from "node:fs";
import type { WriteStream } from "node:fs";
import { renamePathSync } from "@sagong/base/real";

const LIMIT_BYTES = 32 * 1024 * 1024;

export interface LogFileReporter {
  say(message: string): void;
}

export class LogFile {
  readonly #path: string;
  readonly #reporter: LogFileReporter;
  #bytes = 0;
  /** Undefined while the file cannot be written. */
  #stream: WriteStream | undefined;
  /** Resolves when the previous file is completely written. */
  #former: Promise<void> = Promise.resolve();
  #isBroken = false;

  constructor(path: string, reporter: LogFileReporter) {
    this.#path = path;
    this.#reporter = reporter;
    this.#catchErrors(() => this.#openFirstStream());
  }

  write(chunk: string | Uint8Array): void {
    if (this.#stream === undefined) this.#catchErrors(() => this.#openFirstStream());
    else if (this.#bytes > LIMIT_BYTES) this.#catchErrors(() => this.#rotate());
    this.#bytes += chunk.length;
    this.#stream?.write(chunk, (error) => {
      if (!error) this.#isBroken = false;
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#former, endStream(this.#stream)]);
  }

  #openFirstStream(): void {
    this.#bytes = existsSync(this.#path) ? statSync(this.#path).size : 0;
    this.#stream = this.#open();
  }

  #rotate(): void {
    this.#former = endStream(this.#stream);
    this.#stream = undefined;
    renamePathSync(this.#path, `${this.#path}.1`);
    this.#bytes = 0;
    this.#stream = this.#open();
  }

  /** Opens the file at once. A stream that gets only a path would create it later. */
  #open(): WriteStream {
    const stream = createWriteStream(this.#path, { fd: openSync(this.#path, "a", 0o600) });
    stream.on("error", (error) => {
      if (this.#stream === stream) this.#stream = undefined;
      this.#fail(error);
    });
    return stream;
  }

  #catchErrors(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error)));
    }
  }

  #fail(error: Error): void {
    if (this.#isBroken) return;
    this.#isBroken = true;
    this.#reporter.say(`${this.#path} cannot be written: ${error.message}`);
  }
}

function endStream(stream: WriteStream | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (!stream || stream.destroyed) resolve();
    else stream.end(resolve);
  });
}
