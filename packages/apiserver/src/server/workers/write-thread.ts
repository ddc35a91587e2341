/**
 * One write worker, as the main thread sees it. The jobs of one turn of the event loop travel in
 * one message. Every job gets a reply or an error, however the worker ends.
 */
import { Worker } from "node:worker_threads";
import { ApiError } from "@sagong/api";
import { type Clock, errorText, HighChurnMap, type Logger, type Timer } from "@sagong/base";
import type {
  MessageFromWorker,
  MessageToWorker,
  StoreCertificate,
  WorkerSettings,
  WriteJob,
  WriteReply,
} from "./worker-messages.js";

export interface WriteThreadDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

const PROGRAM = new URL("../../../dist/server/workers/write-worker.js", import.meta.url);
/** A worker ends after one to two such intervals without progress. It is then idle, or hangs. */
const QUIET_MS = 60_000;

export class WriteThread {
  phase: "starting" | "serving" | "ended" = "starting";
  readonly #worker: Worker;
  readonly #dependencies: WriteThreadDependencies;
  readonly #currentCertificate: (() => StoreCertificate) | undefined;
  readonly #waiters = new HighChurnMap<number, (reply: WriteReply | undefined) => void>();
  readonly #jobs: [number, WriteJob][] = [];
  readonly #written = new Map<string, number>();
  #sentCertificate: StoreCertificate | undefined;
  #nextId = 0;
  #hasProgress = false;
  #timer: Timer;

  constructor(settings: WorkerSettings, dependencies: WriteThreadDependencies) {
    this.#dependencies = dependencies;
    const { current, ...tls } = settings.storeTls ?? {};
    this.#currentCertificate = current;
    const workerData = { ...settings, storeTls: settings.storeTls && { ...tls, ...current?.() } };
    this.#worker = new Worker(PROGRAM, { workerData, execArgv: [] })
      .on("message", (message: MessageFromWorker) => this.#onMessage(message))
      .on("error", (error) => this.#fail(errorText(error)))
      .on("messageerror", (error) => this.#fail(errorText(error)))
      .on("exit", (code) => this.#fail(`it exited with code ${code}`));
    this.#worker.unref();
    this.#timer = this.#endWhenQuiet();
  }

  get jobCount(): number {
    return this.#waiters.size;
  }

  /** Makes later jobs wait until the worker has seen this version, if it caches the folder. */
  recordWrite(folder: string, version: number): void {
    this.#written.set(folder, Math.max(version, this.#written.get(folder) ?? 0));
  }

  /** Rejects with `ApiError` if the worker ends first. */
  async run(job: WriteJob): Promise<WriteReply> {
    const id = this.#nextId++;
    if (this.jobCount === 0) this.#hasProgress = true;
    if (this.#jobs.push([id, job]) === 1) setImmediate(() => this.#flush());
    const reply = await new Promise<WriteReply | undefined>((resolve) => {
      this.#waiters.set(id, resolve);
    });
    if (reply) return reply;
    throw new ApiError("InternalError", "a worker thread ended: the write may have been stored");
  }

  async close(): Promise<void> {
    this.phase = "ended";
    this.#timer.cancel();
    for (const resolve of this.#waiters.values()) resolve(undefined);
    await this.#worker.terminate();
  }

  #flush(): void {
    const current = this.#currentCertificate?.();
    const message: MessageToWorker = {
      jobs: this.#jobs.splice(0),
      written: this.#written,
      certificate: current === this.#sentCertificate ? undefined : current,
    };
    this.#worker.postMessage(message, []);
    this.#written.clear();
    this.#sentCertificate = current;
  }

  #onMessage(message: MessageFromWorker): void {
    switch (message.type) {
      case "ready":
        if (this.phase === "starting") this.phase = "serving";
        return;
      case "log": {
        const { record } = message;
        return this.#dependencies.logger[record.level](record.message, record.fields);
      }
      case "replies":
        this.#hasProgress = true;
        for (const reply of message.replies) {
          this.#waiters.get(reply.id)?.(reply);
          this.#waiters.delete(reply.id);
        }
    }
  }

  #endWhenQuiet(): Timer {
    this.#hasProgress = false;
    return this.#dependencies.clock.schedule(QUIET_MS, () => {
      if (this.#hasProgress) this.#timer = this.#endWhenQuiet();
      else if (this.jobCount > 0) this.#fail(`it gave no answer in ${QUIET_MS} ms`);
      else void this.close();
    });
  }

  #fail(error: string): void {
    if (this.phase === "ended") return;
    this.#dependencies.logger.warn("a write worker failed", { error });
    void this.close();
  }
}
