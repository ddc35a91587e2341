/**
 * Records image pulls on disk: one record per pulled image, and one per running pull. Running pulls
 * are recorded so that an image does not count as preloaded if the agent died while pulling it. All
 * nodes that share the images read and write the records concurrently. Each file is replaced as a
 * whole.
 *
 * Owns the folders `pulled/` and `pulling/`.
 */
import { randomUUID } from "node:crypto";
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { hasCode, ifExistsSync } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "@sagong/base/real";
import { emptyRecord, type PullRecord } from "./pull-record.ts";

interface RunningPull {
  /** Full image name. */
  readonly name: string;
  readonly process: ProcessIdentity | undefined;
}

export interface ListedImage {
  readonly id: string;
  /** Full names, each with tag or digest. */
  readonly names: readonly string[];
}

export class PullRecords {
  readonly #pulled: string;
  readonly #pulling: string;

  constructor(dir: string) {
    this.#pulled = join(dir, "pulled");
    this.#pulling = join(dir, "pulling");
  }

  /** Returns the record of an image. A damaged record gives nobody access. */
  find(imageId: string): PullRecord | undefined {
    return readJson(this.#pathOf(imageId), emptyRecord(imageId, 0));
  }

  save(record: PullRecord): void {
    writeDurably(this.#pathOf(record.imageId), record);
  }

  /**
   * Records a running pull, and returns a function that removes this record. Call the function
   * after the image's record is saved or the pull has failed.
   */
  begin(name: string): () => void {
    const path = join(this.#pulling, randomUUID());
    writeDurably(path, { name, process: identifyProcess(process.pid) });
    return () => rmSync(path, { force: true });
  }

  isBeingPulled(names: readonly string[]): boolean {
    return this.#readRunningPulls().some(([, { name }]) => names.includes(name));
  }

  /**
   * Removes the records of images that are not in `images`. That list was taken at `listedAtMs`.
   */
  pruneRecords(images: readonly ListedImage[], listedAtMs: number): void {
    for (const [path, pull] of this.#readRunningPulls()) {
      if (pull.process && isSameProcess(pull.process)) continue;
      const image = images.find(({ names }) => names.includes(pull.name));
      if (image && !this.find(image.id)) this.save(emptyRecord(image.id, listedAtMs));
      rmSync(path, { force: true });
    }
    const present = new Set(images.map(({ id }) => id));
    for (const path of filesIn(this.#pulled)) {
      const imageId = decodeURIComponent(basename(path));
      const { changedAtMs = 0 } = this.find(imageId) ?? {};
      if (!present.has(imageId) && changedAtMs < listedAtMs) rmSync(path, { force: true });
    }
  }

  #pathOf(imageId: string): string {
    return join(this.#pulled, encodeURIComponent(imageId));
  }

  #readRunningPulls(): readonly (readonly [path: string, pull: RunningPull])[] {
    return filesIn(this.#pulling).flatMap((path) => {
      const pull = readJson<RunningPull>(path, { name: "", process: undefined });
      return pull ? [[path, pull] as const] : [];
    });
  }
}

const UNFINISHED = ".tmp";

function filesIn(folder: string): readonly string[] {
  const names = ifExistsSync(() => readdirSync(folder)) ?? [];
  return names.filter((name) => !name.endsWith(UNFINISHED)).map((name) => join(folder, name));
}

/** Returns undefined if the file does not exist, and `damaged` if it is not valid JSON. */
function readJson<T>(path: string, damaged: T): T | undefined {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as T;
  } catch (error) {
    if (hasCode(error, "ENOENT")) return undefined;
    if (error instanceof SyntaxError) return damaged;
    throw error;
  }
}

/**
 * Replaces a file in a way that survives a power failure. If a record were lost, its image would be
 * available to everybody.
 */
function writeDurably(path: string, content: unknown): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const unfinished = `${path}.${randomUUID()}${UNFINISHED}`;
  withFsync(unfinished, "w", (file) => writeFileSync(file, JSON.stringify(content)));
  renameSync(unfinished, path);
  withFsync(dirname(path), "r", () => {}); // The rename must be on disk too.
}

function withFsync(path: string, flags: "r" | "w", write: (file: number) => void): void {
  const file = openSync(path, flags, 0o600);
  try {
    write(file);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
