/**
 * Caches the objects that a controller has written until its informer reports them. With the
 * informer alone, a controller would plan as if its last write had not happened. Versions of one
 * resource are compared as numbers, as KEP-5504 allows.
 */
import { keyOf, keyText, type KubeObject, type Stored } from "@sagong/api";
import type { Informer } from "../informer/informer.ts";
import type { IndexDefinition } from "../informer/object-index.ts";

export class MutationCache<T extends KubeObject> {
  readonly #informer: Informer<T>;
  /**
   * Written objects by `namespace/name`. Once the informer has caught up with an object, the next
   * read removes its entry.
   */
  readonly #written = new Map<string, Stored<T>>();

  constructor(informer: Informer<T>) {
    this.#informer = informer;
  }

  /** Adds an object as the server returned it. */
  cacheWrite(object: Stored<T>): void {
    this.#written.set(keyText(keyOf(object)), object);
  }

  /** Adds the result of `writeStatus` for `before`. A new spec comes only from the informer. */
  cacheStatus(written: Stored<T>, before: Stored<T>): void {
    const hasSameSpec = written.metadata.generation === before.metadata.generation;
    if (written !== before && hasSameSpec) this.cacheWrite(written);
  }

  /** Whether the informer reports a state that `cacheWrite` has already added. */
  isOwnWrite(object: T): boolean {
    const written = this.#written.get(keyText(keyOf(object)));
    return written?.metadata.resourceVersion === object.metadata.resourceVersion;
  }

  /** The latest known state of an object. */
  get(key: string): Stored<T> | undefined {
    this.#dropObserved();
    return this.#written.get(key) ?? this.#informer.get(key);
  }

  /** The informer's index, updated with the written objects. */
  index(definition: IndexDefinition<Stored<T>>): { get(key: string): Stored<T>[] } {
    const index = this.#informer.index(definition);
    return {
      get: (key) => {
        this.#dropObserved();
        const informed = index.get(key).filter((one) => !this.#written.has(keyText(keyOf(one))));
        const own = [...this.#written.values()].filter((one) =>
          definition.keysOf(one).includes(key),
        );
        return [...informed, ...own];
      },
    };
  }

  #dropObserved(): void {
    const shown = versionOf(this.#informer.version);
    for (const [key, object] of this.#written) {
      if (versionOf(object.metadata.resourceVersion) <= shown) this.#written.delete(key);
    }
  }
}

function versionOf(text: string | undefined): number {
  return Number(text ?? "0");
}
