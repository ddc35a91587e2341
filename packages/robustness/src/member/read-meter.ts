/**
 * Measures what a process's reads of files cost it: the time for which they block one event, and the
 * memory that it keeps of them. A view keeps its whole buffer alive, so whole buffers count.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { DiskProcess } from "../disk/disk-operations.ts";
import type { ProcessGate } from "../world/process-gate.ts";

export class ReadMeter implements DiskProcess {
  /** The longest time for which reads have blocked one event. */
  longestBlockedMs = 0;
  /** The size of the buffers that were filled since the last `measureHeldBytes`. */
  newBytes = 0;
  readonly #gate: ProcessGate;
  readonly #known = new WeakSet<ArrayBufferLike>();
  #buffers: WeakRef<ArrayBufferLike>[] = [];
  #isPaused = false;

  constructor(gate: ProcessGate) {
    this.#gate = gate;
  }

  enter(callback: () => void): void {
    this.#gate.enter(callback);
  }

  block(ms: number): void {
    if (this.#isPaused) return;
    this.#gate.blockedMs += ms;
    this.longestBlockedMs = Math.max(this.longestBlockedMs, this.#gate.blockedMs);
  }

  onRead({ buffer }: Uint8Array): void {
    if (this.#isPaused || this.#known.has(buffer)) return;
    this.#known.add(buffer);
    this.#buffers.push(new WeakRef(buffer));
    this.newBytes += buffer.byteLength;
  }

  /** Runs a check that reads the member's state. Its reads cost the member nothing. */
  unmetered<T>(check: () => T): T {
    this.#isPaused = true;
    try {
      return check();
    } finally {
      this.#isPaused = false;
    }
  }

  /** Call it between two events. It is expensive, because it collects all garbage first. */
  measureHeldBytes(): number {
    collectGarbage();
    this.#buffers = this.#buffers.filter((buffer) => buffer.deref() !== undefined);
    this.newBytes = 0;
    return this.#buffers.reduce((sum, buffer) => sum + (buffer.deref()?.byteLength ?? 0), 0);
  }
}

let collect: (() => void) | undefined;

function collectGarbage(): void {
  if (!collect) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void; // The flag defines it in new contexts.
  }
  collect();
}
