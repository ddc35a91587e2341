/**
 * Passes writes of workloads to worker threads (docs/design/api-server.md). The main thread keeps
 * connections, authentication, fairness, authorization, metrics and the watch cache.
 *
 * W1 A write stays on the main thread if a webhook, a policy, a quota or the audit log may apply.
 * W2 A worker's admission sees every write that the main thread has acknowledged before the job.
 * W3 A job runs once. If its worker ends, the client gets an error, because it may be stored.
 * W4 A worker gives a contended write back. The main thread has its deadline and the object's queue.
 */
import { ApiError, qualifiedResource } from "@sagong/api";
import { nodeNameOf } from "@sagong/api/access";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { type Counter, errorText, type MetricsRegistry } from "@sagong/base";
import type { History } from "../../history/history.js";
import { objectKey } from "../../storage/key-path.js";
import type { WriteCall, WriteDelegate } from "../resource-request.js";
import type { WorkerSettings, WriteJob, WriteReply } from "./worker-messages.js";
import { WriteThread, type WriteThreadDependencies } from "./write-thread.js";

export interface WriteWorkersOptions {
  readonly count: number;
  readonly settings: WorkerSettings;
}

export interface WriteWorkersDependencies extends WriteThreadDependencies {
  readonly metrics: MetricsRegistry;
  readonly history: Pick<History, "recordAuthor">;
}

/** These resources allocate nothing and need no further rights. No worker's admission reads them. */
const RESOURCES: ReadonlySet<string> = new Set([
  "configmaps",
  "cronjobs.batch",
  "daemonsets.apps",
  "deployments.apps",
  "jobs.batch",
  "pods",
  "replicasets.apps",
  "secrets",
  "statefulsets.apps",
]);
/** Minimum time between two starts of workers. */
const RESTART_MS = 60_000;
/** Maximum number of jobs per worker. The main thread handles further writes. */
const JOBS_MAX = 500;

export class WriteWorkers implements WriteDelegate {
  readonly #options: WriteWorkersOptions;
  readonly #dependencies: WriteWorkersDependencies;
  readonly #handled: Counter;
  #threads: WriteThread[] = [];
  #nextStartMs = -Infinity;

  constructor(options: WriteWorkersOptions, dependencies: WriteWorkersDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#handled = dependencies.metrics.counter({
      name: "sagong_apiserver_worker_writes_total",
      help: "Write requests that worker threads have answered.",
    });
  }

  async tryHandle(call: WriteCall, body: Buffer): Promise<boolean> {
    const { resource: kind, info, request, server } = call;
    if (isReview(kind) || !suitsWorker(kind, call)) return false;
    const { namespace, name } = info;
    if (name && server.registry.queues.has(objectKey(kind, { namespace, name }))) return false;
    const operation = request.method === "POST" ? "create" : "update";
    if (await server.registry.hasDynamicAdmission(operation, kind, namespace)) return false;
    const nowMs = this.#dependencies.clock.monotonicMs();
    if (nowMs >= this.#nextStartMs) this.#startThreads(nowMs);
    const thread = this.#leastBusyThread();
    if (!thread) return false;
    const reply = await thread.run(jobOf(call, body));
    if (reply.isContended) return false;
    this.#handled.increment();
    if (reply.version !== undefined)
      this.#dependencies.history.recordAuthor(kind, reply.version, call);
    sendReply(call, reply);
    return true;
  }

  /** Call this for each write of the main thread, before it is acknowledged (W2). */
  recordWrite(kind: KindDefinition, version: number): void {
    for (const thread of this.#threads) thread.recordWrite(kind.storage.folder, version);
  }

  async close(): Promise<void> {
    this.#nextStartMs = Infinity;
    await Promise.all(this.#threads.map((thread) => thread.close()));
  }

  #startThreads(nowMs: number): void {
    this.#nextStartMs = nowMs + RESTART_MS;
    this.#threads = this.#threads.filter(({ phase }) => phase !== "ended");
    try {
      while (this.#threads.length < this.#options.count)
        this.#threads.push(new WriteThread(this.#options.settings, this.#dependencies));
    } catch (error) {
      this.#dependencies.logger.warn("cannot start a write worker", { error: errorText(error) });
    }
  }

  #leastBusyThread(): WriteThread | undefined {
    let best: WriteThread | undefined;
    for (const thread of this.#threads)
      if (thread.phase === "serving" && thread.jobCount < (best?.jobCount ?? JOBS_MAX))
        best = thread;
    return best;
  }
}

function suitsWorker(kind: KindDefinition, { audit, info, user }: WriteCall): boolean {
  if (audit || kind.custom || info.subresource !== undefined) return false;
  // Admission of a node's writes reads pods and nodes, which each worker would then cache.
  return RESOURCES.has(qualifiedResource(kind)) && nodeNameOf(user) === undefined;
}

function jobOf({ request: { method, url, headers }, user }: WriteCall, body: Buffer): WriteJob {
  return { method, url, headers, user, content: body.toString("latin1") };
}

function sendReply({ response }: WriteCall, { code, headers, content, failure }: WriteReply): void {
  if (response.headersSent) return; // The request has timed out.
  for (const [name, values] of headers) response.setHeader(name, values);
  if (failure) throw failure instanceof Error ? failure : ApiError.fromStatus(failure);
  response.statusCode = code;
  response.end(Buffer.from(content, "latin1"));
}
