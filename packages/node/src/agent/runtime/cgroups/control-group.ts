/**
 * A Linux control group: processes that share limits and are measured together. The group's folders
 * are in a kernel file system, and the kernel creates and removes their files. The folders are
 * therefore the only state, and their paths are enough to use the group.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { type Clock, delay, hasCode, ignoreCodes } from "@sagong/base";
import { signalProcess } from "@sagong/base/real";
import type { ContainerUsage, CpuThrottling } from "../model/container-state.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";
import { CGROUP_VERSIONS, type CgroupVersion } from "./cgroup-files.ts";

/** Total usage of the group's processes. */
export type GroupUsage = Pick<
  ContainerUsage,
  "cacheBytes" | "cpuSeconds" | "memoryBytes" | "residentBytes" | "throttling"
>;

/** Controllers for limits and measurements. In version 1 each may have its own hierarchy. */
export const CONTROLLERS: readonly string[] = ["cpu", "memory", "cpuacct"];

/** Maximum time for killed processes to leave their group. */
const END_LIMIT_MS = 2_000;
const POLL_MS = 5;

/**
 * Maximum attempts to move all processes. Processes that have not been moved yet may start new
 * ones.
 */
const MOVES_MAX = 10;

const NOBODY: ReadonlySet<string> = new Set();

export class ControlGroup {
  /** One folder, or in version 1 one per controller. */
  readonly folders: readonly string[];
  readonly #version: CgroupVersion;

  constructor(folders: readonly string[]) {
    this.folders = folders;
    // This file exists in every group of version 2 and in none of version 1.
    const is2 = existsSync(join(folders[0] ?? "", "cgroup.controllers"));
    this.#version = CGROUP_VERSIONS[is2 ? 2 : 1];
  }

  get name(): string {
    return basename(this.folders[0] ?? "");
  }

  /** Returns the subgroup with this name, and creates it if needed. Throws the system's error. */
  child(name: string): ControlGroup {
    const folders = this.folders.map((folder) => join(folder, name));
    for (const folder of folders) mkdirSync(folder, { recursive: true });
    return new ControlGroup(folders);
  }

  children(): readonly ControlGroup[] {
    const names = this.folders.flatMap((folder) =>
      existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [],
    );
    const groups = new Set(names.filter((one) => one.isDirectory()).map(({ name }) => name));
    return [...groups].map(
      (name) => new ControlGroup(this.folders.map((folder) => join(folder, name))),
    );
  }

  /**
   * Allows the group to have subgroups with their own limits. The group itself can then contain no
   * processes.
   */
  allowSubgroups(): void {
    for (const [file, text] of this.#version.parent) this.#write(file, text);
  }

  /** Sets the limits of a new group. Only values that differ from the initial ones are written. */
  setInitialLimits(limits: ResourceLimits): void {
    const { initial } = this.#version;
    for (const [file, text] of this.#version.limits(limits)) {
      if (initial[file] !== text) this.#write(file, text);
    }
  }

  /** Changes the limits. Throws if the group uses more memory than the new limit. */
  limit(limits: ResourceLimits): void {
    const { memoryUsed } = this.#version;
    const used = limits.memoryBytes === undefined ? 0 : Number(this.#read(memoryUsed));
    if (used > (limits.memoryBytes ?? Infinity)) {
      // The kubelet's message (kuberuntime_manager.go).
      const message = `attempting to set container memory limit (${limits.memoryBytes}) below current usage (${used})`;
      throw new Error(message);
    }
    for (const [file, text] of this.#version.limits(limits)) this.#write(file, text);
  }

  /**
   * Chooses whether an out-of-memory kill ends all processes in the group and its subgroups, or
   * only the largest process. Use this only on container groups (the kubelet's
   * singleProcessOOMKill). On a parent group it would kill whole pods.
   */
  setOomGroup(isWhole: boolean): void {
    const { oomGroup } = this.#version;
    if (oomGroup !== undefined) this.#write(oomGroup, isWhole ? "1" : "0");
  }

  /** Moves an existing process into the group. Processes that it starts later are in the group too. */
  add(pid: number): void {
    // The process has ended, or the group was removed, which ends the process too.
    ignoreCodes(["ESRCH", "ENOENT", "ENODEV"], () => {
      for (const folder of this.folders) writeFileSync(join(folder, "cgroup.procs"), String(pid));
    });
  }

  /**
   * Moves the group's processes into a subgroup. This is needed for the root group that a container
   * sees in version 2. That group contains the container's own processes, so it could not otherwise
   * have subgroups with limits.
   */
  moveProcesses(name: string): void {
    // The machine's real topmost group has no type file. It can contain both processes and
    // subgroups.
    if (!existsSync(this.#path("cgroup.type"))) return;
    for (let moves = 0; moves < MOVES_MAX; moves++) {
      const pids = this.#processes();
      if (pids.length === 0) return;
      const group = this.child(name);
      for (const pid of pids) group.add(pid);
    }
  }

  /** Number of processes that were killed because the group was out of memory. */
  get oomKills(): number {
    const events = this.#read(this.#version.memoryEvents);
    return Number(/^oom_kill (\d+)$/m.exec(events)?.[1] ?? 0);
  }

  get cpuSeconds(): number {
    return this.#version.cpuSeconds(this.#read(this.#version.cpuFile));
  }

  /** Undefined if the group no longer exists. */
  get usage(): GroupUsage | undefined {
    const { memoryUsed, inactiveFiles, residentMemory, cachedFiles } = this.#version;
    const used = this.#read(memoryUsed);
    if (used === "") return undefined;
    const memory = parseCounters(this.#read(this.#version.memoryStatistics));
    return {
      cpuSeconds: this.cpuSeconds,
      memoryBytes: Math.max(0, Number(used) - (memory.get(inactiveFiles) ?? 0)),
      residentBytes: memory.get(residentMemory),
      cacheBytes: memory.get(cachedFiles),
      throttling: this.#throttling(),
    };
  }

  /** Id of any process in the group. Undefined if there is none. */
  get anyProcess(): number | undefined {
    return this.#processes()[0];
  }

  /** Returns undefined if no limit has been enforced yet. */
  #throttling(): CpuThrottling | undefined {
    const { name, perSecond } = this.#version.throttledTime;
    const cpu = parseCounters(this.#read("cpu.stat"));
    const periods = cpu.get("nr_periods") ?? 0;
    if (periods === 0) return undefined;
    return {
      periods,
      throttledPeriods: cpu.get("nr_throttled") ?? 0,
      throttledSeconds: (cpu.get(name) ?? 0) / perSecond,
    };
  }

  /**
   * Asks the kernel to kill all processes. No AppArmor profile can prevent this. Returns false if
   * the kernel lacks support, which requires version 2 and Linux 5.14.
   */
  kill(): boolean {
    const files = this.folders.map((folder) => join(folder, "cgroup.kill"));
    if (!files.every((file) => existsSync(file))) return false;
    for (const file of files) writeFileSync(file, "1");
    return true;
  }

  /** Kills all processes of the group and removes it. Returns false if this takes too long. */
  async end(clock: Clock): Promise<boolean> {
    const untilMs = clock.monotonicMs() + END_LIMIT_MS;
    await Promise.all(this.children().map((child) => child.end(clock)));
    while (!this.remove()) {
      if (clock.monotonicMs() > untilMs) return false;
      for (const pid of this.#processes()) signalProcess(pid, "SIGKILL");
      await delay(clock, POLL_MS);
    }
    return true;
  }

  /**
   * Removes the group and its subgroups, except for groups with processes and subgroups whose name
   * is in `kept`.
   */
  prune(kept: ReadonlySet<string> = NOBODY): void {
    for (const child of this.children()) if (!kept.has(child.name)) child.prune(kept);
    this.remove();
  }

  /** Returns false if the group is not empty. */
  remove(): boolean {
    const left = this.folders.filter((folder) => !removeFolder(folder));
    return left.length === 0;
  }

  #processes(): readonly number[] {
    const texts = this.folders.map((folder) => readOptional(join(folder, "cgroup.procs")));
    const pids = new Set(texts.flatMap((text) => text.split("\n").map(Number)));
    // Processes outside of this process namespace are listed as 0. A signal to 0 would hit the agent.
    return [...pids].filter((pid) => pid !== 0);
  }

  #write(file: string, text: string): void {
    const path = this.#path(file);
    if (!this.#version.optional.includes(file) || existsSync(path)) writeFileSync(path, text);
  }

  #read(file: string): string {
    return readOptional(this.#path(file));
  }

  /**
   * Returns the path of a group's file. In version 1 each controller has its own folder, in the
   * order of CONTROLLERS.
   */
  #path(file: string): string {
    const at = CONTROLLERS.indexOf(file.slice(0, file.indexOf(".")));
    // The last controller may share the folder of the first.
    return join(this.folders[at] ?? this.folders[0] ?? "", file);
  }
}

function removeFolder(folder: string): boolean {
  try {
    rmdirSync(folder);
    return true;
  } catch (error) {
    if (hasCode(error, "ENOENT")) return true;
    if (hasCode(error, "EBUSY", "ENOTEMPTY")) return false;
    throw error;
  }
}

/** Returns an empty string if the group no longer exists. */
function readOptional(path: string): string {
  return ignoreCodes(["ENOENT", "ENODEV"], () => readFileSync(path, "latin1")) ?? "";
}

/** Parses lines of the form `name value`. */
function parseCounters(text: string): ReadonlyMap<string, number> {
  const lines = text.split("\n").map((line) => line.split(" "));
  return new Map(lines.map(([name = "", value]) => [name, Number(value)]));
}
