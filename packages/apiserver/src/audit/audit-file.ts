/**
 * Writes audit events as lines to a file, which is rotated according to kube-apiserver's
 * `--audit-log-max…` flags.
 */
import type { Clock, Logger, MetricsRegistry } from "@sagong/base";
import { RotatingLogFile, type LogFileRotation } from "@sagong/base/real";
import { type AuditSink, createLostEventCounter } from "./audit-trail.ts";

export interface AuditFileSettings {
  readonly path: string;
  /** Undefined: the file is never rotated. */
  readonly rotation?: LogFileRotation | undefined;
}

/**
 * Lines are batched for this long before a write. Writing each line separately would make events a
 * third more expensive.
 */
const TOGETHER_MS = 10;
/**
 * Size of the reused buffer for one write. Allocating this much memory for each write would cost
 * more than the write itself.
 */
const TOGETHER_BYTES = 256 * 1024;
/** UTF-8 needs up to three bytes per UTF-16 unit. */
const BYTES_PER_CHARACTER = 3;
const NEWLINE = 0x0a;

export class AuditFile implements AuditSink {
  readonly #file: RotatingLogFile;
  readonly #clock: Clock;
  readonly #lost: (count: number) => void;
  readonly #lines = Buffer.allocUnsafeSlow(TOGETHER_BYTES);
  #bytes = 0;
  #events = 0;

  /** Throws the system's error if the file cannot be opened. */
  constructor(
    { path, rotation }: AuditFileSettings,
    { clock, logger, metrics }: AuditFileDependencies,
  ) {
    this.#clock = clock;
    this.#lost = createLostEventCounter(metrics, "log");
    const onError = (sentence: string): void => logger.error("audit events lost", { sentence });
    this.#file = new RotatingLogFile(path, { rotation, clock, onError });
  }

  add(event: string): void {
    const bytesMax = event.length * BYTES_PER_CHARACTER + 1;
    if (this.#bytes + bytesMax > TOGETHER_BYTES) this.#write();
    if (bytesMax > TOGETHER_BYTES) {
      if (!this.#file.write(`${event}\n`)) this.#lost(1);
      return;
    }
    if (this.#events === 0) this.#clock.schedule(TOGETHER_MS, () => this.#write());
    this.#bytes += this.#lines.write(event, this.#bytes);
    this.#lines[this.#bytes++] = NEWLINE;
    this.#events++;
  }

  async close(): Promise<void> {
    this.#write();
    await this.#file.close();
  }

  #write(): void {
    if (this.#events === 0) return;
    if (!this.#file.write(this.#lines.subarray(0, this.#bytes))) this.#lost(this.#events);
    this.#bytes = 0;
    this.#events = 0;
  }
}

export interface AuditFileDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
}
