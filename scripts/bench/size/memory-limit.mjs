// @ts-check
/** A control group that limits a member's memory together with its file cache (Linux, root). */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";

export class MemoryLimit {
  #group;
  #file;
  #mib;

  /** @param {number} mib */
  constructor(mib) {
    // Version 2 gives no controller to the children of a group that has processes.
    const own = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
    const [parent, file] =
      own === undefined ? ["", "memory.max"] : [`/memory${own}`, "memory.limit_in_bytes"];
    this.#group = mkdtempSync(`/sys/fs/cgroup${parent}/sagong-size-`);
    this.#file = `${this.#group}/${file}`;
    this.#mib = mib;
  }

  /** The group has no limit before this call, because etcd's start would take many minutes. */
  enforce() {
    writeFileSync(this.#file, `${this.#mib}M`);
  }

  /** The words before a command that make it run in the group. */
  get launcher() {
    return ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', this.#group];
  }

  /** The group's processes must have ended. */
  remove() {
    rmdirSync(this.#group);
  }
}

/** Pages that another group has cached would not count against the limit. @param {string} folder */
export function dropFromFileCache(folder) {
  execFileSync("sync", ["--file-system", folder]);
  const drop = ["dd", "if={}", "iflag=nocache", "count=0", "status=none"];
  execFileSync("find", [folder, "-type", "f", "-exec", ...drop, ";"]);
}
