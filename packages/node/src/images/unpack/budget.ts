/**
 * Limits the total disk space that unpacking all layers may use. A small archive can expand to more
 * than any disk holds.
 */
import { bytesNeededToResume } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import { DiskFullError, ImageError } from "../image-error.ts";

export interface UnpackLimits {
  readonly bytes: number;
  readonly entries: number;
}

/** Larger than the largest common images: CUDA images with models have about 50 GB and 500,000 files. */
const UNPACK_LIMITS: UnpackLimits = { bytes: 200 * 1024 ** 3, entries: 5_000_000 };

export class UnpackBudget {
  readonly #limits: UnpackLimits;
  /** Whether the free space, and not the given limit, limits the bytes. */
  readonly #isDiskLimit: boolean;
  #bytes = 0;
  #entries = 0;

  private constructor(limits: UnpackLimits, isDiskLimit: boolean) {
    this.#limits = limits;
    this.#isDiskLimit = isDiskLimit;
  }

  /** Creates a budget that is also limited by the free space on the disk of `folder`. */
  static async of(folder: string, limits: UnpackLimits = UNPACK_LIMITS): Promise<UnpackBudget> {
    const room = await diskSpace(folder);
    const free = Math.max(0, room.freeBytes - bytesNeededToResume(room));
    return new UnpackBudget(
      { ...limits, bytes: Math.min(limits.bytes, free) },
      free < limits.bytes,
    );
  }

  /**
   * Must be called before an entry is written. Throws if the budget is exceeded; `name` is used in
   * the error.
   */
  take(bytes: number, name: string): void {
    this.#bytes += bytes;
    this.#entries += 1;
    const { bytes: bytesMax, entries: entriesMax } = this.#limits;
    if (this.#bytes > bytesMax) {
      const message = `The image is larger than the ${bytesMax} bytes that there is room for, from ${JSON.stringify(name)} on`;
      throw this.#isDiskLimit ? new DiskFullError(message) : new ImageError("refused", message);
    }
    if (this.#entries > entriesMax) {
      throw new ImageError("refused", `The image has more than ${entriesMax} files`);
    }
  }
}
