/**
 * A real file system in an image file, which a test can fill or cut off from power. The kernel
 * releases its loop device with the mount.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, realpathSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import type { DiskReserve } from "@sagong/base";
import { emptyDisk, fillDisk } from "../../support/small-disk.ts";
import { run } from "../../support/tools.ts";
import { missingForChaos } from "../chaos/requirements.ts";

export type FileSystem = "ext4" | "xfs";

export const MIB: number = 1024 * 1024;
/** ext4 gets the blocks of a large disk, and no blocks that only root may use. */
const FORMAT_FLAGS = { ext4: ["-b", "4096", "-m", "0", "-N", "2048"], xfs: [] } as const;

export class LoopDisk {
  /** The mount point. */
  readonly path: string;
  readonly #image: string;

  constructor(folder: string) {
    this.path = join(realpathSync(folder), "disk");
    this.#image = `${this.path}.img`;
  }

  async create(fileSystem: FileSystem, sizeBytes: number): Promise<void> {
    mkdirSync(this.path);
    await execute("truncate", `--size=${sizeBytes}`, this.#image);
    await execute(`mkfs.${fileSystem}`, "-q", ...FORMAT_FLAGS[fileSystem], this.#image);
    await this.mount();
  }

  async mount(): Promise<void> {
    await execute("mount", "-o", "loop", this.#image, this.path);
  }

  async unmount(): Promise<void> {
    await execute("umount", this.path);
  }

  get room(): DiskReserve {
    const { bavail, blocks, bsize } = statfsSync(this.path);
    return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
  }

  /** Creates a file that takes all free space except `leftBytes`. */
  async occupy(name: string, leftBytes: number): Promise<void> {
    const bytes = this.room.freeBytes - leftBytes;
    if (bytes > 0) await execute("fallocate", `--length=${bytes}`, join(this.path, name));
  }

  async fill(leftBytes: number): Promise<void> {
    // Allocating is cheaper than writing, but cannot take the last blocks.
    await this.occupy("foreign", leftBytes + 4 * MIB);
    await execute("touch", join(this.path, "rest"));
    fillDisk(this.path, leftBytes);
  }

  /** Removes what `fill` has written. */
  free(): void {
    rmSync(join(this.path, "foreign"), { force: true });
    emptyDisk(this.path);
  }

  /** Shuts the file system down without a flush of its journal or its cached data. */
  async cutPower(): Promise<void> {
    await this.#checkMount();
    await execute("xfs_io", "-x", "-c", "shutdown", this.path);
  }

  /** Every write waits until `work` has ended. */
  async whileFrozen(work: () => Promise<unknown>): Promise<void> {
    await this.#checkMount();
    await execute("fsfreeze", "--freeze", this.path);
    await work().finally(() => execute("fsfreeze", "--unfreeze", this.path));
  }

  /** On a plain folder, a call would stop the file system that contains the folder. */
  async #checkMount(): Promise<void> {
    const device = await execute("findmnt", "-no", "SOURCE", "--mountpoint", this.path);
    const image = await execute("losetup", "-nO", "BACK-FILE", device);
    if (image !== this.#image) {
      throw new Error(`Cannot stop ${this.path}: it is on ${device}, expected ${this.#image}`);
    }
  }
}

/** Descriptions of the missing requirements; empty if a run is possible. */
export function missingForDisks(): readonly string[] {
  const programs = ["mkfs.ext4", "mkfs.xfs", "xfs_io"];
  return [
    ...missingForChaos(),
    ...programs.filter((program) => spawnSync(program, ["-V"]).status !== 0),
    ...(existsSync("/dev/loop-control") ? [] : ["loop devices"]),
  ];
}

/** Resolves with the program's output. Rejects if it fails. */
export async function execute(program: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(program, args);
  if (code !== 0) throw new Error(`${program} ${args.join(" ")} ended with ${code}: ${stderr}`);
  return stdout.trim();
}
