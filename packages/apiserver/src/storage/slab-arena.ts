/**
 * Keeps values in slabs, outside the JavaScript heap. Pure.
 *
 * S1 A value stays readable after it is freed, because a list or a slow watch may still send it.
 *    Slabs are never reused. The garbage collector frees a slab with its last value.
 * S2 A full slab that is less than half in use is sparse. `compact` moves its values to the open slab.
 */
import { readFromSlab, SLAB_BYTES, SlabWriter, worstCaseBytes } from "./slab.ts";

/** The place of a value. Only the arena changes it. */
export interface ArenaValue {
  slab: DataView;
  start: number;
  end: number;
  /** Length of the original bytes. */
  readonly length: number;
}

interface SlabUsage {
  readonly values: Set<ArenaValue>;
  bytes: number;
}

/** A larger value gets a slab of its own, so that the unused end of a slab stays small. */
const MAX_SHARED_BYTES = SLAB_BYTES / 4;

export function readArenaValue({ slab, start, length }: ArenaValue): Uint8Array {
  return readFromSlab(slab, start, length);
}

export class SlabArena {
  readonly #usage = new Map<DataView, SlabUsage>();
  readonly #sparse = new Set<DataView>();
  #open: SlabWriter | undefined;

  add(bytes: Uint8Array): ArenaValue {
    return this.#track(this.#write(bytes));
  }

  free(value: ArenaValue): void {
    const usage = this.#usage.get(value.slab);
    if (!usage?.values.delete(value)) return;
    usage.bytes -= value.end - value.start;
    if (value.slab !== this.#open?.slab) this.#checkUsage(value.slab);
  }

  /** Empties at most one sparse slab, which takes a few milliseconds. */
  compact(): void {
    const [slab] = this.#sparse;
    if (!slab) return;
    for (const value of this.#usage.get(slab)?.values ?? [])
      this.#track(Object.assign(value, this.#write(readArenaValue(value))));
    this.#forget(slab);
  }

  #write(bytes: Uint8Array): ArenaValue {
    const writer = this.#findRoom(worstCaseBytes(bytes));
    const start = writer.end;
    writer.append(bytes);
    return { slab: writer.slab, start, end: writer.end, length: bytes.length };
  }

  #findRoom(bytes: number): SlabWriter {
    if (bytes > MAX_SHARED_BYTES) return new SlabWriter(bytes);
    if (this.#open && this.#open.end + bytes <= SLAB_BYTES) return this.#open;
    if (this.#open) this.#checkUsage(this.#open.slab);
    this.#open = new SlabWriter(SLAB_BYTES);
    return this.#open;
  }

  #track(value: ArenaValue): ArenaValue {
    const usage = this.#usage.get(value.slab) ?? { values: new Set(), bytes: 0 };
    this.#usage.set(value.slab, usage);
    usage.values.add(value);
    usage.bytes += value.end - value.start;
    return value;
  }

  #checkUsage(slab: DataView): void {
    const bytes = this.#usage.get(slab)?.bytes ?? 0;
    if (bytes === 0) this.#forget(slab);
    else if (bytes < slab.byteLength / 2) this.#sparse.add(slab);
  }

  #forget(slab: DataView): void {
    this.#usage.delete(slab);
    this.#sparse.delete(slab);
  }
}
