/**
 * Local volumes whose path is a block device, and whose pods want a file system
 * (pkg/volume/local). Each pod has its own mount of the device, which ends with the pod's folder.
 *
 * LD1 a device is formatted only if it is readable and has neither a signature nor partitions.
 */
import { mkdirSync, realpathSync } from "node:fs";
import { open } from "node:fs/promises";
import { errorText, KeyMutex } from "@sagong/base";
import { runTool } from "@sagong/network/nftables";
import { applyFsGroup } from "../pod/volumes/fs-group.ts";
import { type DeviceRequest, VolumeError } from "../pod/volumes/volume-context.ts";
import { isMounted, mayMount, mount, unmountBelow } from "../runtime/mounts.ts";

const DEFAULT_TYPE = "ext4";
/** Time limit for formatting, checking or growing a file system. */
const TOOL_TIMEOUT_MS = 30 * 60_000;
/** Signatures of most file systems and partition tables are within the first MiB. */
const PROBE_BYTES = 1024 * 1024;
/** Exit code of blkid(8) if it finds nothing, and also if it cannot read the device. */
const NOTHING_FOUND = 2;
/** Bit in the exit code of fsck(8). */
const ERRORS_REMAIN = 4;

export class LocalDevices {
  readonly #mutex = new KeyMutex();

  /** Mounts the device unless it is mounted, and formats a blank one. Rejects with `VolumeError`. */
  async mount(request: DeviceRequest): Promise<void> {
    if (isMounted(request.target)) return;
    await this.#run("mount", request, async () => {
      if (!mayMount()) throw new Error("the node must run as root on Linux");
      await prepareFileSystem(request);
      await mountFileSystem(request);
    });
  }

  /** Grows the mounted file system to the size of its device. Rejects with `VolumeError`. */
  async expand(request: DeviceRequest): Promise<void> {
    const { device, target } = request;
    const type = typeOf(request);
    await this.#run("expand", request, async () => {
      if (/^ext[34]$/.test(type)) await runSlowTool("resize2fs", [device]);
      else if (type === "xfs") await runSlowTool("xfs_growfs", ["-d", target]);
      else if (type === "btrfs")
        await runSlowTool("btrfs", ["filesystem", "resize", "max", target]);
      else throw new Error(`its file system is ${type}, expected ext3, ext4, xfs or btrfs`);
    });
  }

  /** Runs one task per device at a time, so that two pods never format the same device. */
  async #run(
    action: string,
    { volumeName, device }: DeviceRequest,
    task: () => Promise<void>,
  ): Promise<void> {
    try {
      await this.#mutex.run(realpathSync(device), task);
    } catch (cause) {
      const about = `persistentvolume "${volumeName}": cannot ${action} device "${device}"`;
      throw new VolumeError(`${about}: ${errorText(cause)}`, { cause });
    }
  }
}

function typeOf({ fsType }: DeviceRequest): string {
  return fsType || DEFAULT_TYPE;
}

async function prepareFileSystem(request: DeviceRequest): Promise<void> {
  const { device, options } = request;
  const type = typeOf(request);
  // The type becomes part of a program's name.
  if (!/^\w+$/.test(type))
    throw new Error(`fsType "${type}" is invalid, expected a name like ext4`);
  const isReadOnly = request.isReadOnly || options.includes("ro");
  if (!(await isBlank(device))) return isReadOnly ? undefined : repairFileSystem(device);
  if (isReadOnly) throw new Error("it has no file system, and a read-only volume is not formatted");
  // No blocks are reserved for root, because containers may run as any user.
  await runSlowTool(`mkfs.${type}`, [...(type.startsWith("ext") ? ["-F", "-m0"] : []), device]);
}

async function isBlank(device: string): Promise<boolean> {
  // blkid reports an unreadable device as blank, so a read must succeed first.
  const file = await open(device);
  await file.read(Buffer.alloc(PROBE_BYTES)).finally(() => file.close());
  try {
    const tags = ["--match-tag", "TYPE", "--match-tag", "PTTYPE"];
    return (
      (await runTool("blkid", ["--probe", ...tags, "--output", "value", device])).trim() === ""
    );
  } catch (error) {
    if (exitCodeOf(error) === NOTHING_FOUND) return true;
    throw error;
  }
}

/**
 * Makes the repairs that are safe without a person, unless the device is mounted. Rejects only if
 * errors remain: mount(8) decides about a device that fsck could not check.
 */
async function repairFileSystem(device: string): Promise<void> {
  try {
    await runSlowTool("fsck", ["-M", "-a", device]);
  } catch (error) {
    if (((exitCodeOf(error) ?? 0) & ERRORS_REMAIN) !== 0) throw error;
  }
}

/**
 * The mount is writable even for a read-only claim, because the kernel refuses to mount a device in
 * both ways at once. The containers' own mounts are read-only.
 */
async function mountFileSystem(request: DeviceRequest): Promise<void> {
  const { device: source, target, options, group, isReadOnly } = request;
  mkdirSync(target, { recursive: true });
  await mount({ type: typeOf(request), source, target, options });
  if (!group || isReadOnly || options.includes("ro")) return;
  try {
    applyFsGroup(target, { ...group, isReadOnly: false });
  } catch (error) {
    await unmountBelow(target); // Otherwise the next attempt would take the volume as ready.
    throw error;
  }
}

function runSlowTool(program: string, args: readonly string[]): Promise<string> {
  return runTool(program, args, "", TOOL_TIMEOUT_MS);
}

/** Returns undefined if the program of `runTool()` did not start, or was killed. */
function exitCodeOf(error: unknown): number | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
  return typeof code === "number" ? code : undefined;
}
