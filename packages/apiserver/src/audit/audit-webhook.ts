/**
 * Sends audit events to an external server, as EventLists. The queue is limited: if the server is
 * too slow, events are lost, and requests never wait.
 */
import {
  type Clock,
  delay,
  errorText,
  type Logger,
  type MetricsRegistry,
  backoffMs,
} from "@sagong/base";
import type { Kubeconfig } from "@sagong/client/rest";
import { postToWebhook } from "../webhook/post-to-webhook.ts";
import { type AuditSink, createLostEventCounter } from "./audit-trail.ts";

export interface AuditWebhookSettings {
  /** Kubeconfig of the webhook. Its server address is the complete URL, including the path. */
  readonly server: Kubeconfig;
  readonly bufferSize: number;
  readonly maxBatchSize: number;
  readonly maxBatchWaitMs: number;
  readonly initialBackoffMs: number;
}

/**
 * Size limit of the queue. A count limit is not enough, because events may contain whole objects.
 */
const MAX_BUFFER_CHARACTERS = 64 * 1024 * 1024;
const MAX_BATCH_CHARACTERS = 10 * 1024 * 1024;
/** The same backoff as client-go's for webhooks. */
const ATTEMPTS = 5;
const BACKOFF_FACTOR = 1.5;

export class AuditWebhook implements AuditSink {
  readonly #settings: AuditWebhookSettings;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #lost: (count: number) => void;
  #events: string[] = [];
  #characters = 0;
  #timer: ReturnType<Clock["schedule"]> | undefined;
  #sending: Promise<void> | undefined;
  #isClosing = false;

  constructor(
    settings: AuditWebhookSettings,
    { clock, logger, metrics }: AuditWebhookDependencies,
  ) {
    this.#settings = settings;
    this.#clock = clock;
    this.#logger = logger;
    this.#lost = createLostEventCounter(metrics, "webhook");
  }

  add(event: string): void {
    const { bufferSize, maxBatchSize, maxBatchWaitMs } = this.#settings;
    const isFull = this.#characters + event.length > MAX_BUFFER_CHARACTERS;
    if (isFull || this.#events.length >= bufferSize) return this.#lost(1);
    this.#events.push(event);
    this.#characters += event.length;
    if (this.#sending) return;
    if (this.#events.length >= maxBatchSize) this.#send();
    else this.#timer ??= this.#clock.schedule(maxBatchWaitMs, () => this.#send());
  }

  /** Tries once to send the remaining events. */
  async close(): Promise<void> {
    this.#isClosing = true;
    if (!this.#sending && this.#events.length > 0) this.#send();
    await this.#sending;
  }

  #send(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#sending ??= this.#sendAll().finally(() => {
      this.#sending = undefined;
      if (this.#events.length === 0 || this.#isClosing) return;
      this.#timer = this.#clock.schedule(this.#settings.maxBatchWaitMs, () => this.#send());
    });
  }

  /** Sends batches until less than a full batch is left. */
  async #sendAll(): Promise<void> {
    do {
      const batch = this.#takeBatch();
      try {
        await this.#post(batch);
      } catch (error) {
        this.#lost(batch.length);
        const events = batch.length;
        this.#logger.error("audit events lost", { events, error: errorText(error) });
      }
    } while (this.#events.length >= (this.#isClosing ? 1 : this.#settings.maxBatchSize));
  }

  #takeBatch(): readonly string[] {
    let [count, characters] = [0, 0];
    for (const { length } of this.#events) {
      const isFull = count >= this.#settings.maxBatchSize;
      if (isFull || (count > 0 && characters + length > MAX_BATCH_CHARACTERS)) break;
      count++;
      characters += length;
    }
    this.#characters -= characters;
    return this.#events.splice(0, count);
  }

  async #post(batch: readonly string[]): Promise<void> {
    const { server, initialBackoffMs } = this.#settings;
    const retry = { firstMs: initialBackoffMs, factor: BACKOFF_FACTOR };
    const head = `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[`;
    const body = `${head}${batch.join(",")}]}`;
    for (let attempt = 1; ; attempt++) {
      try {
        const { code } = await postToWebhook(server, body);
        if (code >= 200 && code < 300) return;
        throw new Error(`the audit webhook answered with ${code}`);
      } catch (error) {
        if (attempt >= ATTEMPTS || this.#isClosing) throw error;
      }
      await delay(this.#clock, backoffMs(retry, attempt));
    }
  }
}

export interface AuditWebhookDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
}
