/**
 * In-memory storage for the state machine, for members whose data need not outlive the process. A
 * block is written as soon as there are enough versions to fill it.
 */
import { compareBytes, compareText, errorText } from "@sagong/base";
import { SnapshotRefusedError } from "@sagong/raft";
import {
  APPLIED_MARK_KEY,
  GROUP_KEY,
  type DeferredWriter,
  type FileSpan,
  partOf,
} from "../mvcc/backend.ts";
import { fromBinaryString, toBinaryString } from "../mvcc/binary-string.ts";
import { takeFileParts, toFileParts } from "./index-file-parts.ts";
import { MemoryIndexFiles } from "./memory-index-files.ts";
import { decodeSnapshot, encodeSnapshot } from "./snapshot-format.ts";
import type { KeyBounds, Pair, SnapshotInstallHooks, StateMedium } from "./state-medium.ts";

/** Equal to the batch size of level-backend.ts. */
const GATHER_BYTES = 512 * 1024;

export class MemoryMedium implements StateMedium {
  #values = new Map<string, Uint8Array>();
  #bytes = 0;
  indexFiles: MemoryIndexFiles = new MemoryIndexFiles();
  #late: DeferredWriter | undefined;

  get(key: Uint8Array, span?: FileSpan): Uint8Array | undefined {
    return partOf(this.#values.get(toBinaryString(key)), span);
  }

  async fetch(key: Uint8Array, span?: FileSpan): Promise<Uint8Array | undefined> {
    return this.get(key, span);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.delete(key);
    this.#values.set(toBinaryString(key), value);
    this.#bytes += key.length + value.length;
  }

  delete(key: Uint8Array): void {
    const name = toBinaryString(key);
    const before = this.#values.get(name);
    if (before && this.#values.delete(name)) this.#bytes -= key.length + before.length;
  }

  commit(): void {
    this.#late?.onCommit();
    const isFull = (this.#late?.waitingBytes ?? 0) >= GATHER_BYTES;
    if (isFull || this.indexFiles.hasRemovals) this.#applyWaitingWrites();
  }

  join(writer: DeferredWriter): void {
    this.#late = writer;
  }

  /** Always 0, because there is no disk to wait for. */
  get backlogBytes(): number {
    return 0;
  }

  get writingMs(): number {
    return 0;
  }

  async sizeBytes(): Promise<number> {
    return this.#bytes + (this.#late?.waitingBytes ?? 0);
  }

  async flush(): Promise<void> {
    this.#applyWaitingWrites();
  }

  async *scan({ gte, lt }: KeyBounds = {}): AsyncGenerator<readonly Pair[]> {
    yield this.#pairs().filter(
      ([key]) => (!gte || compareBytes(key, gte) >= 0) && (!lt || compareBytes(key, lt) < 0),
    );
  }

  /** The garbage collector frees the space. */
  async reclaim(): Promise<void> {}

  async openSnapshot(): Promise<{
    readonly mark: Uint8Array | undefined;
    readonly group: Uint8Array | undefined;
    readonly chunks: AsyncIterable<Uint8Array>;
    close(): Promise<void>;
  }> {
    this.#applyWaitingWrites();
    const parts = [...this.indexFiles.sealed].flatMap(([file, bytes]) =>
      toFileParts(file, 0, bytes),
    );
    const pairs = [...this.#pairs(), ...parts];
    return {
      mark: this.get(APPLIED_MARK_KEY),
      group: this.get(GROUP_KEY),
      chunks: encodeSnapshot(asSingleBatch(pairs)),
      close: async () => {},
    };
  }

  async installSnapshot(
    chunks: AsyncIterable<Uint8Array>,
    steps: SnapshotInstallHooks,
  ): Promise<void> {
    const fresh = new MemoryMedium();
    try {
      for await (const pairs of decodeSnapshot(chunks)) {
        for (const [key, value] of takeFileParts(pairs, fresh.indexFiles)) fresh.put(key, value);
      }
      for (const file of fresh.indexFiles.list()) fresh.indexFiles.seal(file);
      await steps.inspect(fresh);
      await fresh.flush();
    } catch (error) {
      throw new SnapshotRefusedError(`Cannot take the image: ${errorText(error)}`, {
        cause: error,
      });
    }
    steps.beforeSwap();
    this.#values = fresh.#values;
    this.#bytes = fresh.#bytes;
    this.indexFiles = fresh.indexFiles;
    this.#late?.onReplaced();
    this.#late = undefined;
  }

  async close(): Promise<void> {}

  #applyWaitingWrites(): void {
    if (this.#late?.hasCommitted) {
      this.#late.onWrite((key, value) => (value ? this.put(key, value) : this.delete(key)));
    }
    this.indexFiles.applyRemovals();
  }

  /** Returns all pairs in the order of their keys, unaffected by later writes. */
  #pairs(): readonly Pair[] {
    return [...this.#values]
      .toSorted(([a], [b]) => compareText(a, b))
      .map(([name, value]) => [fromBinaryString(name), value]);
  }
}

async function* asSingleBatch(pairs: readonly Pair[]): AsyncGenerator<readonly Pair[]> {
  yield pairs;
}
