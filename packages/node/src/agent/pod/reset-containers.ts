/**
 * Records which containers existed before all of the pod's containers were restarted (KEP-5532).
 * Their ids are saved in the pod's folder, so that the next agent knows that the restart is
 * complete.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "@sagong/base/real";
import type { ContainerState } from "../runtime/model/container-state.ts";

const FILE = "reset-containers";

export class ResetContainerIds {
  readonly #path: string;
  #ids: ReadonlySet<string>;

  constructor(podDir: string) {
    this.#path = join(podDir, FILE);
    const text = existsSync(this.#path) ? readFileSync(this.#path, "utf8") : "";
    this.#ids = new Set(text.split("\n").filter(Boolean));
  }

  get ids(): ReadonlySet<string> {
    return this.#ids;
  }

  /** Replaces the stored ids with the ids of `containers`. The earlier ids are no longer needed. */
  set(containers: readonly ContainerState[]): void {
    const ids = containers.map(({ id }) => id);
    replaceFile(this.#path, `${ids.join("\n")}\n`, 0o600);
    this.#ids = new Set(ids);
  }
}
