/**
 * Finds the container that a host process belongs to, using Linux's /proc. Includes containers of
 * other Sagong agents on this machine.
 *
 * A container's processes are in its wrapper's session, or are descendants of the wrapper. A daemon
 * is neither: it calls setsid, and then its parent exits. Such a process is identified by
 * `$SAGONG_ROOT` in its environment. The environment is only read for processes that hold one of
 * the sockets being searched for.
 */
import { existsSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { findDescendants, listPids, readProc, readProcLink } from "../proc-files.ts";
import { CONTAINER_NAME } from "./container-wrapper.ts";
import { programName } from "./program-name.ts";

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
  /** Start time in ticks since the machine was started. */
  readonly startedAt: number;
  readonly name: string;
}

export interface SocketProcess {
  readonly pid: number;
  readonly program: string;
  /** Folder of the container to which the process belongs. Undefined for other programs. */
  readonly folder: string | undefined;
}

/** Searches the sockets of a wrapper's descendants. Fast, and usually sufficient. */
export function findDescendantSockets(
  wrapper: number,
  inodes: ReadonlySet<string>,
): readonly string[] {
  const sockets = findDescendants(wrapper).flatMap(socketsOf);
  return [...new Set(sockets.filter((inode) => inodes.has(inode)))];
}

/** Returns all running wrappers on this machine, as a map from process id to container folder. */
export function findWrappers(
  processes: ReadonlyMap<number, Process> = readProcesses(),
): ReadonlyMap<number, string> {
  const wrappers = new Map<number, string>();
  for (const one of processes.values()) {
    const folder = one.session === one.pid ? containerFolder(one) : undefined;
    if (folder !== undefined) wrappers.set(one.pid, folder);
  }
  return wrappers;
}

/**
 * Searches the sockets of all processes that this user may see. Returns a map from inode to
 * process.
 */
export function findSocketOwners(inodes: ReadonlySet<string>): ReadonlyMap<string, SocketProcess> {
  const homes = new Map<string, SocketProcess>();
  const processes = readProcesses();
  const wrappers = findWrappers(processes);
  const oldest = Math.min(...[...wrappers.keys()].map((pid) => processes.get(pid)?.startedAt ?? 0));
  for (const one of processes.values()) {
    const sockets = socketsOf(one.pid).filter((inode) => inodes.has(inode) && !homes.has(inode));
    if (sockets.length === 0) continue;
    const wrapper = wrapperOf(one, { processes, wrappers });
    // A daemon is adopted by the first process or by the user's own systemd. It is also younger
    // than the container that started it.
    const isAdopted = one.parent === 1 || processes.get(one.parent)?.name === "systemd";
    const isDaemon = wrapper === undefined && isAdopted && one.startedAt >= oldest;
    const ofDaemon = isDaemon ? rootFolder(one.pid) : undefined;
    const folder = wrapper === undefined ? ofDaemon : wrappers.get(wrapper);
    const program = programName(one.name, commandLineOf(one.pid));
    for (const inode of sockets) homes.set(inode, { pid: one.pid, program, folder });
  }
  return homes;
}

interface ProcessTable {
  readonly processes: ReadonlyMap<number, Process>;
  readonly wrappers: ReadonlyMap<number, string>;
}

function wrapperOf(of: Process, { processes, wrappers }: ProcessTable): number | undefined {
  for (let one: Process | undefined = of; one; one = processes.get(one.parent)) {
    if (wrappers.has(one.session)) return one.session;
    if (one.parent === one.pid) return undefined;
  }
  return undefined;
}

/** Empty on systems without /proc, for example macOS. */
function readProcesses(): Map<number, Process> {
  const processes = new Map<number, Process>();
  if (!existsSync("/proc/self/stat")) return processes;
  for (const pid of listPids()) {
    const stat = readProc(`${pid}/stat`);
    if (stat === "") continue;
    // The command in parentheses may itself contain spaces and parentheses (proc(5)).
    const end = stat.lastIndexOf(")");
    const fields = stat.slice(end + 2).split(" ");
    processes.set(pid, {
      pid,
      parent: Number(fields[1]),
      session: Number(fields[3]),
      startedAt: Number(fields[19]),
      name: stat.slice(stat.indexOf("(") + 1, end),
    });
  }
  return processes;
}

/**
 * Returns the container's folder if the process is a wrapper: `/bin/sh -c PROGRAM sagong-container
 * FOLDER COMMAND…`.
 */
function containerFolder({ pid, name }: Process): string | undefined {
  if (name !== "sh") return undefined;
  const words = commandLineOf(pid);
  return words[3] === CONTAINER_NAME ? words[4] : undefined;
}

function commandLineOf(pid: number): readonly string[] {
  return readProc(`${pid}/cmdline`).split("\0");
}

function rootFolder(pid: number): string | undefined {
  const variables = readProc(`${pid}/environ`).split("\0");
  const root = variables.find((text) => text.startsWith("SAGONG_ROOT="));
  return root === undefined ? undefined : dirname(root.slice("SAGONG_ROOT=".length));
}

function socketsOf(pid: number): string[] {
  let names: string[];
  try {
    names = readdirSync(`/proc/${pid}/fd`);
  } catch {
    return []; // The process has ended, or belongs to another user.
  }
  const links = names.map((name) => readProcLink(`${pid}/fd/${name}`) ?? "");
  return links.flatMap((link) => /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? []);
}
