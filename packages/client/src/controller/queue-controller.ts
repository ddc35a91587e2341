/** The base of controllers that reconcile the keys of one work queue. */
import type { Controller, ControllerContext } from "./controller-context.ts";
import type { WorkQueue } from "./work-queue.ts";

export abstract class QueueController implements Controller {
  abstract readonly name: string;
  protected readonly context: ControllerContext;
  protected readonly queue: WorkQueue;

  /** Without `queueName`, the queue has no metrics. */
  constructor(context: ControllerContext, queueName?: string, workers?: number) {
    this.context = context;
    this.queue = context.workQueue(queueName, (key) => this.reconcile(key), workers);
  }

  abstract start(): void;

  protected abstract reconcile(key: string): Promise<void>;

  close(): Promise<void> {
    return this.queue.close();
  }
}
