/** An in-memory backend for tests of the layers above. It can also show the content that a crash would leave. */
import { compareText, pushAll } from "@sagong/base";
import { type Backend, type DeferredWriter, type FileSpan, partOf } from "../mvcc/backend.ts";
import { fromBinaryString, toBinaryString } from "../mvcc/binary-string.ts";
import { MemoryIndexFiles } from "./memory-index-files.ts";

/** An undefined value deletes the key. */
type Write = readonly [key: string, value: Uint8Array | undefined];
type Pair = readonly [Uint8Array, Uint8Array];

export class MemoryBackend implements Backend {
  readonly #values = new Map<string, Uint8Array>();
  readonly #disk = new Map<string, Uint8Array>();
  #open: Write[] = [];
  #committed: Write[] = [];
  readonly indexFiles: MemoryIndexFiles = new MemoryIndexFiles();
  #late: DeferredWriter | undefined;
  /**
   * If true, commits are held until `write()` is called. This mimics write batching on a real disk.
   */
  isGathering = false;

  get(key: Uint8Array, span?: FileSpan): Uint8Array | undefined {
    return partOf(this.#values.get(toBinaryString(key)), span);
  }

  async fetch(key: Uint8Array, span?: FileSpan): Promise<Uint8Array | undefined> {
    return this.get(key, span);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#open.push(this.#set(toBinaryString(key), value));
  }

  delete(key: Uint8Array): void {
    this.#open.push(this.#set(toBinaryString(key), undefined));
  }

  #set(key: string, value: Uint8Array | undefined): Write {
    if (value === undefined) this.#values.delete(key);
    else this.#values.set(key, value);
    return [key, value];
  }

  commit(): void {
    this.#late?.onCommit();
    pushAll(this.#committed, this.#open);
    this.#open = [];
    if (!this.isGathering) this.write();
  }

  /** Writes all committed data together. */
  write(): void {
    this.#late?.onWrite((key, value) => {
      this.#committed.push(this.#set(toBinaryString(key), value));
    });
    for (const [key, value] of this.#committed) {
      if (value === undefined) this.#disk.delete(key);
      else this.#disk.set(key, value);
    }
    this.#committed = [];
    this.indexFiles.applyRemovals();
  }

  join(writer: DeferredWriter): void {
    this.#late = writer;
  }

  /** All pairs in the order of their keys, as a database would return them. */
  pairs(): readonly Pair[] {
    this.commit();
    this.write();
    return this.durablePairs();
  }

  /** The content that a crash at this moment would leave. */
  durablePairs(): readonly Pair[] {
    return [...this.#disk]
      .toSorted(([a], [b]) => compareText(a, b))
      .map(([key, value]) => [fromBinaryString(key), value] as const);
  }
}
