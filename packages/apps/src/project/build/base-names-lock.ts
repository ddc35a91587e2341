/**
 * A builder finds a base image by its name, which all checkouts of a project share. This lock keeps
 * other commands from building those names until the images on top of them are built.
 */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { familiarName, FileOwners, ImageStore } from "@sagong/node/images";
import { digestOf } from "./build-inputs.ts";
import type { BuildContext } from "./run-build.ts";
import { fullName } from "./run-builder.ts";

export interface LockContext extends BuildContext {
  readonly storeFolder: string;
  /** Called with the lock, because the last holder has changed the builder's images. */
  readonly onLocked: () => void;
}

const WAIT = { pollMs: 100, limitMs: 3_600_000 };

export class BaseNamesLock {
  /** Sorted, so that two commands cannot wait for each other. */
  readonly #names: readonly string[];
  readonly #context: LockContext;
  readonly #builds: Promise<unknown>[] = [];
  #taken: Promise<void> | undefined;
  #released: Promise<void> | undefined;

  constructor(tags: readonly string[], context: LockContext) {
    this.#names = [...new Set(tags.map(fullName))].toSorted();
    this.#context = context;
  }

  /** Builds that overlap share the lock. It is released after the last one. */
  run<T>(build: () => Promise<T>): Promise<T> {
    this.#taken ??= new Promise((resolve, reject) => {
      this.#released = this.#withNames(this.#names, async () => {
        this.#context.onLocked();
        resolve();
        while (this.#builds.length > 0) await Promise.allSettled(this.#builds.splice(0));
        this.#taken = undefined;
      }).catch(reject);
    });
    const result = this.#taken.then(build);
    this.#builds.push(result);
    return result;
  }

  /** Resolves when the lock is released. */
  async close(): Promise<void> {
    await this.#released;
  }

  async #withNames([name, ...rest]: readonly string[], work: () => Promise<void>): Promise<void> {
    if (name === undefined) return work();
    const { storeFolder, clock, io, say } = this.#context;
    const store = await ImageStore.open(storeFolder, clock);
    const folder = join(store.dir, "builds", digestOf(name));
    await mkdir(folder, { recursive: true });
    let isAnnounced = false;
    const onBusy = (): void => {
      io.signal.throwIfAborted();
      if (!isAnnounced) say(`Waiting for another command that builds ${familiarName(name)}`);
      isAnnounced = true;
    };
    return new FileOwners(folder).withLock(clock, () => this.#withNames(rest, work), {
      ...WAIT,
      onBusy,
    });
  }
}
