/**
 * Remembers which volumes were new, and which have received an image's files. The records are kept
 * outside the volumes, because programs such as initdb refuse a folder with unknown files.
 */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface EmptyVolume {
  /** Time at which the node first found the volume empty. */
  readonly emptyAtMs: number;
}

const FILLED = "filled";

export class VolumeRecords {
  readonly #dir: string;

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** `volume` is the volume's folder. */
  read(volume: string): EmptyVolume | typeof FILLED | undefined {
    const path = this.#pathOf(volume);
    const text = path !== undefined && existsSync(path) ? readFileSync(path, "utf8") : "";
    if (text === FILLED) return text;
    return text === "" ? undefined : { emptyAtMs: Number(text) };
  }

  write(volume: string, record: EmptyVolume | typeof FILLED): void {
    const path = this.#pathOf(volume);
    if (path === undefined) return;
    mkdirSync(this.#dir, { recursive: true });
    writeFileSync(path, record === FILLED ? record : String(record.emptyAtMs));
  }

  /**
   * A folder that is deleted and created again is a new volume. Returns undefined if the file
   * system cannot tell the two apart.
   */
  #pathOf(volume: string): string | undefined {
    const { ino, birthtimeNs } = statSync(volume, { bigint: true });
    return birthtimeNs === 0n ? undefined : join(this.#dir, `${ino}-${birthtimeNs}`);
  }
}
