/** The base of controllers that reconcile each object of one informer when it is created or changed. */
import { keyOf, keyText, type KubeObject, type Stored } from "@sagong/api";
import type { Informer } from "../informer/informer.ts";
import type { ControllerContext } from "./controller-context.ts";
import { QueueController } from "./queue-controller.ts";

export abstract class ObjectController<T extends KubeObject> extends QueueController {
  protected readonly objects: Informer<T>;

  constructor(context: ControllerContext, objects: Informer<T>, queueName?: string) {
    super(context, queueName);
    this.objects = objects;
  }

  start(): void {
    this.objects.onChange((now) => {
      if (now && this.needsWork(now)) this.queue.add(keyText(keyOf(now)));
    });
  }

  /** Whether a changed object is queued. */
  protected needsWork(_object: Stored<T>): boolean {
    return true;
  }

  /** Receives the object as the informer shows it. It is not called for deleted objects. */
  protected abstract reconcileObject(object: Stored<T>, key: string): Promise<void>;

  protected async reconcile(key: string): Promise<void> {
    const object = this.objects.get(key);
    if (object) await this.reconcileObject(object, key);
  }

  /** Queues all objects, after a change of something else on which they depend. */
  protected enqueueAll(): void {
    for (const object of this.objects.list()) this.queue.add(keyText(keyOf(object)));
  }
}
