/**
 * In-memory storage for the state machine, for members whose data need not outlive the process. A
 * block is written as soon as there are enough versions to fill it.
 */
import { compareText, errorText } from "@sagong/base";
import { SnapshotRefusedError } from "@sagong/raft";
import { APPLIED_MARK_KEY, GROUP_KEY, type DeferredWriter } from "../mvcc/backend.js";
import { fromBinaryString, toBinaryString } from "../mvcc/binary-string.js";
import { decodeSnapshot, encodeSnapshot } from "./snapshot-format.js";
import type { Pair, SnapshotInstallHooks, StateMedium } from "./state-medium.js";

/** Equal to the batch size of level-backend.ts. */
const GATHER_BYTES = 512 * 1024;

export class MemoryMedium implements StateMedium {
  #values = new Map<string, Uint8Array>();
  #bytes = 0;
  #late: DeferredWriter | undefined;

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#values.get(toBinaryString(key));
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
    if ((this.#late?.waitingBytes ?? 0) >= GATHER_BYTES) this.#applyWaitingWrites();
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

  async *scan(): AsyncGenerator<readonly Pair[]> {
    yield this.#pairs();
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
    const pairs = this.#pairs();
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
        for (const [key, value] of pairs) fresh.put(key, value);
      }
      await steps.inspect(fresh.scan());
    } catch (error) {
      throw new SnapshotRefusedError(`Cannot take the image: ${errorText(error)}`, {
        cause: error,
      });
    }
    steps.beforeSwap();
    this.#values = fresh.#values;
    this.#bytes = fresh.#bytes;
    this.#late?.onReplaced();
    this.#late = undefined;
  }

  async close(): Promise<void> {}

  #applyWaitingWrites(): void {
    if (this.#late?.hasCommitted) this.#late.onWrite((key, value) => this.put(key, value));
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
