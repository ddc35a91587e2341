/**
 * Processes each object of a resource when it is created or changed. A small controller needs
 * nothing else besides its work function.
 */
import { keyOf, keyText, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { Informer } from "../informer/informer.ts";
import type { ControllerContext } from "./controller-context.ts";
import { WorkQueue } from "./work-queue.ts";

export class ObjectQueue<T extends KubeObject> {
  readonly #objects: Informer<T>;
  readonly #queue: WorkQueue;

  /** `work` receives the object as the informer shows it. It is not called for deleted objects. */
  constructor(
    resource: Resource<T>,
    work: (object: Stored<T>) => Promise<void>,
    context: ControllerContext,
  ) {
    this.#objects = context.informer(resource);
    this.#queue = new WorkQueue(async (key) => {
      const object = this.#objects.get(key);
      if (object) await work(object);
    }, context);
  }

  start(): void {
    this.#objects.onChange((now) => now && this.#queue.add(keyText(keyOf(now))));
  }

  /** Processes the object again after a delay. */
  requeueAfter(object: T, delayMs: number): void {
    this.#queue.addAfter(keyText(keyOf(object)), delayMs);
  }

  close(): Promise<void> {
    return this.#queue.close();
  }
}
