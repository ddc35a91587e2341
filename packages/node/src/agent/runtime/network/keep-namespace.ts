/** Keeps namespaces alive without a process, by binding each one to a file (namespaces(7)). */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync, statfsSync, unlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { hasCode } from "@sagong/base";
import { runTool } from "@sagong/network/nftables";

/** Type of the file system for namespaces (linux/magic.h). */
const NSFS_MAGIC = 0x6e736673;

export interface NewNamespace {
  readonly type: "net" | "user";
  /** Path of the user namespace that owns the new one. Default: the machine's. */
  readonly owner?: string | undefined;
  /**
   * Called with the id of a process in the namespace, before the namespace is bound to the file.
   */
  readonly prepare?: (pid: number) => void;
}

/** Rejects if the file already exists. */
export async function createPersistentNamespace(
  path: string,
  { type, owner, prepare }: NewNamespace,
): Promise<void> {
  writeFileSync(path, "", { flag: "wx", mode: 0o444 });
  const enter = owner === undefined ? [] : ["nsenter", `--user=${owner}`, "--"];
  const [program, ...words] = [...enter, "unshare", `--${type}`, "/bin/sh", "-c", WAIT];
  const child = spawn(program, words, { stdio: ["pipe", "pipe", "pipe"] });
  let said = "";
  child.stderr.on("data", (text) => (said += String(text)));
  child.stdin.on("error", () => undefined); // The process has ended and has reported its error.
  const ended = once(child, "close");
  const ready = once(child.stdout, "data");
  try {
    await Promise.race([ready, ended]);
    if (child.exitCode !== null || child.pid === undefined) throw new Error(said.trim());
    prepare?.(child.pid);
    await runTool("mount", ["--bind", `/proc/${child.pid}/ns/${type}`, path]);
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  } finally {
    child.stdin.end();
    await ended;
  }
}

/** Reports that it has started, and then waits for the end of its input. */
const WAIT = "echo ready; read -r _";

/**
 * Whether the file is bound to a namespace. After a restart of the machine, the file may exist
 * without one.
 */
export function isNamespace(path: string): boolean {
  return existsSync(path) && statfsSync(path).type === NSFS_MAGIC;
}

/** Idempotent. Processes in the namespace keep running. */
export async function removeNamespace(path: string): Promise<void> {
  if (isNamespace(path)) await runTool("umount", ["--lazy", path]);
  try {
    unlinkSync(path); // On Node 26, the error of rmSync() lacks the code EBUSY.
  } catch (error) {
    if (hasCode(error, "ENOENT")) return;
    if (!hasCode(error, "EBUSY")) throw error;
    const view = ["--mount", "--propagation", "private", "--"];
    await runTool("unshare", [...view, "/bin/sh", "-c", REMOVE_COVERED, path, dirname(path)]);
  }
}

/**
 * Shell script that removes a namespace file whose mount is hidden. This happens when
 * `ip netns add` later mounts the folder over itself. The script removes the file in a mount
 * namespace where the file is not mounted. The kernel then removes the file's mounts in all
 * namespaces (mount_namespaces(7)).
 */
const REMOVE_COVERED =
  'while umount --lazy "$1" 2>/dev/null; do :; done; umount --lazy "$0"; rm -f "$0"';

/**
 * Makes the folder a shared mount, as CNI's own library does before it creates a namespace there.
 * `ip netns add` then does not mount the folder again, which would hide the namespaces in it.
 * Idempotent.
 */
export async function makeSharedMount(folder: string): Promise<void> {
  const share = (): Promise<string> => runTool("mount", ["--make-rshared", folder]);
  try {
    await share();
  } catch {
    // The folder is probably not a mount yet. If the failure had another cause, the second attempt
    // fails too.
    await runTool("mount", ["--rbind", folder, folder]);
    await share();
  }
}
