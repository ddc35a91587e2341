/**
 * Stores annotations that were added to containers after their creation, because a runtime only
 * stores the original annotations. Each container has its own file.
 */
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readRecordFile, writeRecordFile } from "../../record-file.ts";

type Annotations = Readonly<Record<string, string>>;

export class ContainerAnnotations {
  readonly #folder: string;
  readonly #all = new Map<string, Annotations>();

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const id of readdirSync(folder)) {
      if (id.endsWith(".tmp")) rmSync(join(folder, id));
      else this.#all.set(id, readRecordFile(join(folder, id)) ?? {});
    }
  }

  of(id: string): Annotations | undefined {
    return this.#all.get(id);
  }

  add(id: string, more: Annotations): void {
    const all = { ...this.#all.get(id), ...more };
    writeRecordFile(join(this.#folder, id), all);
    this.#all.set(id, all);
  }

  /** Removes the annotations of containers that no longer exist. */
  prune(ids: ReadonlySet<string>): void {
    for (const id of this.#all.keys()) {
      if (ids.has(id)) continue;
      rmSync(join(this.#folder, id), { force: true });
      this.#all.delete(id);
    }
  }
}
