/**
 * A memory cgroup for one member. It limits the memory of the process and shows whether the kernel
 * has killed it because of a lack of memory. Supports both versions of cgroups (the kernel's
 * admin-guide, cgroup-v1/memory.rst and cgroup-v2.rst). The pages of the member's disk count as
 * well, because it is a tmpfs.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

interface CgroupVersion {
  /** Parent folder of the new groups. */
  readonly root: string;
  readonly usage: string;
  readonly limit: string;
  readonly noLimit: string;
  /** File with a line `oom_kill N`. */
  readonly events: string;
}

const VERSIONS: readonly CgroupVersion[] = [
  {
    root: "/sys/fs/cgroup/memory",
    usage: "memory.usage_in_bytes",
    limit: "memory.limit_in_bytes",
    noLimit: "-1",
    events: "memory.oom_control",
  },
  {
    root: "/sys/fs/cgroup",
    usage: "memory.current",
    limit: "memory.max",
    noLimit: "max",
    events: "memory.events",
  },
];

export class MemoryGroup {
  readonly #folder: string;
  readonly #version: CgroupVersion;

  /**
   * Creates a group; undefined if this machine has no memory cgroups or does not allow creating
   * one. `name` must be unique.
   */
  static make(name: string): MemoryGroup | undefined {
    for (const version of VERSIONS) {
      const folder = join(version.root, name);
      try {
        mkdirSync(folder);
      } catch {
        continue; // This version does not exist here or is read-only.
      }
      if (existsSync(join(folder, version.limit))) return new MemoryGroup(folder, version);
      rmdirSync(folder); // Version 2 without the memory controller.
    }
    return undefined;
  }

  private constructor(folder: string, version: CgroupVersion) {
    this.#folder = folder;
    this.#version = version;
  }

  /** Command prefix: a shell that moves itself into the group and then becomes the program. */
  get launchPrefix(): readonly string[] {
    return ["sh", "-c", 'echo 0 > "$0" && exec "$@"', join(this.#folder, "cgroup.procs")];
  }

  get usageBytes(): number {
    return Number(this.#read(this.#version.usage));
  }

  /** Number of processes that the kernel has killed. */
  get kills(): number {
    return Number(/^oom_kill (\d+)$/m.exec(this.#read(this.#version.events))?.[1] ?? 0);
  }

  /** Sets the limit. Throws `EBUSY` (version 1) if the current usage cannot be reduced to it. */
  limit(bytes: number): void {
    this.#write(String(bytes));
  }

  removeLimit(): void {
    this.#write(this.#version.noLimit);
  }

  /** Removes the group. No process may be in it any more. */
  remove(): void {
    rmdirSync(this.#folder);
  }

  #read(file: string): string {
    return readFileSync(join(this.#folder, file), "utf8");
  }

  #write(limit: string): void {
    writeFileSync(join(this.#folder, this.#version.limit), limit);
  }
}
