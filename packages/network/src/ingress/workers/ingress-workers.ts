/**
 * The worker processes of an ingress. They start when one event loop is overloaded, accept
 * connections from the same sockets, and end after some minutes of low load.
 */
import type { Clock, Logger, Timer } from "@sagong/base";
import type { IngressServer } from "../http/ingress-server.js";
import { loadMeter, loadOf } from "./load-meter.js";
import { NO_HISTORY, planProcesses, type ProcessLoad, sharesToMove } from "./plan-processes.js";
import { LOAD_INTERVAL_MS } from "./worker-messages.js";
import { type WorkerOptions, WorkerProcess } from "./worker-process.js";

/** Delay before the next start after a worker has failed to start. */
const START_PAUSE_MS = 60_000;

export class IngressWorkers {
  readonly #server: IngressServer;
  readonly #options: WorkerOptions;
  readonly #around: { readonly clock: Clock; readonly logger: Logger };
  readonly #workers = new Set<WorkerProcess>();
  readonly #utilization = loadMeter();
  #history = NO_HISTORY;
  #timer: Timer | undefined;
  #pausedUntilMs = 0;

  constructor(
    server: IngressServer,
    options: WorkerOptions,
    around: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#server = server;
    this.#options = options;
    this.#around = around;
  }

  /** Begins to watch the load. */
  start(): void {
    this.#utilization(); // Leaves out the start of this process.
    this.#scheduleLoadCheck();
  }

  /** Asks the clients of all processes to connect again after their next response. */
  shedAllConnections(): void {
    this.#timer?.cancel();
    for (const one of [this.#server, ...this.#workersInPhase("serving")]) one.shedConnections(1);
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await Promise.all([...this.#workers].map((worker) => worker.end()));
  }

  #scheduleLoadCheck(): void {
    const { clock = this.#around.clock } = this.#options.program;
    this.#timer = clock.schedule(LOAD_INTERVAL_MS, () => {
      this.#checkLoad();
      this.#scheduleLoadCheck();
    });
  }

  #checkLoad(): void {
    const server = this.#server;
    const own = loadOf(server, this.#utilization());
    const serving = this.#workersInPhase("serving");
    const loads = [own, ...serving.map(({ load }) => load)];
    const [ownShare = 0, ...shares] = sharesToMove(loads);
    server.shedConnections(ownShare);
    for (const [index, worker] of serving.entries()) {
      worker.setDefaultPair(this.#options.defaultPair());
      worker.serve(server.openPorts);
      worker.shedConnections(shares[index] ?? 0);
    }
    if (this.#workersInPhase("starting").length === 0) this.#scaleWorkers(loads);
  }

  #scaleWorkers(loads: readonly ProcessLoad[]): void {
    const { processesMax } = this.#options.program;
    const limits = { elapsedMs: LOAD_INTERVAL_MS, processesMax };
    const { change, history } = planProcesses(this.#history, loads, limits);
    this.#history = history;
    if (change === 1) this.#addWorker();
    else if (change === -1) this.#workersInPhase("serving").at(-1)?.startDraining();
  }

  #addWorker(): void {
    const { clock, logger } = this.#around;
    const [retiring] = this.#workersInPhase("retiring");
    if (retiring) return retiring.serve(this.#server.openPorts);
    if (this.#workers.size + 1 >= this.#options.program.processesMax) return;
    if (clock.monotonicMs() < this.#pausedUntilMs) return;
    const numbers = new Set([...this.#workers].map((worker) => worker.number));
    let number = 1;
    while (numbers.has(number)) number++;
    logger.info("starting another process for requests", { worker: number });
    const worker = new WorkerProcess(number, this.#options, this.#around);
    this.#workers.add(worker);
    void worker.ended.then(() => {
      this.#workers.delete(worker);
      if (worker.phase === "starting") {
        this.#pausedUntilMs = clock.monotonicMs() + START_PAUSE_MS;
      }
    });
  }

  #workersInPhase(phase: WorkerProcess["phase"]): readonly WorkerProcess[] {
    return [...this.#workers].filter((worker) => worker.phase === phase);
  }
}
