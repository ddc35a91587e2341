/**
 * A queue that shares a resource by cost, on several levels (Goyal et al., "Start-time fair
 * queueing"). An item's path names its owners, such as a client and one of its connections. On each
 * level, the owner that has used least goes next.
 *
 * F1 items with the same path leave in their order.
 * F2 two owners of one level that both keep waiting get the same cost, up to one item each.
 * F3 an owner saves nothing while it is idle, and keeps its debt while others wait.
 */
import { assert, MinHeap } from "@sagong/base";

/** An owner with its own queue, or an item at the end of its path. */
type Entry<T> = { usedCost: number; order: number } & (
  | { readonly owner: unknown; readonly queue: FairQueue<T> }
  | { readonly item: T }
);

export class FairQueue<T> {
  readonly #entries = new MinHeap<Entry<T>>(
    (a, b) => a.usedCost < b.usedCost || (a.usedCost === b.usedCost && a.order < b.order),
  );
  readonly #owners = new Map<unknown, FairQueue<T>>();
  /** The cost at which a new owner begins. */
  #startCost = 0;
  #order = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Owners are compared by identity. All paths must have the same length. */
  push(path: readonly unknown[], item: T, level = 0): void {
    this.#size++;
    if (level === path.length) this.#entries.push({ usedCost: 0, order: this.#order++, item });
    else this.#queueOf(path[level]).push(path, item, level + 1);
  }

  /** Removes the next item, and charges its owners the cost that `serve` returns. `serve` may push. */
  serveNext(serve: (item: T) => number): number {
    const entry = this.#takeNext();
    this.#size--;
    if ("item" in entry) return serve(entry.item);
    const cost = entry.queue.serveNext(serve);
    // The start advances in any case. Otherwise a stream of new owners would starve the old ones.
    this.#startCost = Math.max(entry.usedCost, this.#startCost + cost / (this.#owners.size + 1));
    entry.usedCost += cost;
    entry.order = this.#order++;
    this.#entries.push(entry);
    return cost;
  }

  /** Forgets all owners and their debts. The queue must be empty. */
  reset(): void {
    this.#entries.retain(() => false);
    this.#owners.clear();
    this.#startCost = 0;
  }

  #queueOf(owner: unknown): FairQueue<T> {
    const known = this.#owners.get(owner);
    if (known) return known;
    const queue = new FairQueue<T>();
    this.#owners.set(owner, queue);
    this.#entries.push({ usedCost: this.#startCost, order: this.#order++, owner, queue });
    return queue;
  }

  /** An owner without items is dropped when its turn comes, because its debt is then paid. */
  #takeNext(): Entry<T> {
    for (;;) {
      const entry = this.#entries.first;
      assert(entry !== undefined, "Cannot serve an item: the queue is empty");
      this.#entries.pop();
      if ("item" in entry || entry.queue.size > 0) return entry;
      this.#owners.delete(entry.owner);
    }
  }
}
