/**
 * Reads Linux' /proc (proc(5)). A failed read is not an error: the process may have ended or belong to
 * another user, or the system may have no /proc.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { tryReadText } from "@sagong/base/real";

/** Returns an empty text if the file cannot be read. `path` is relative to /proc. */
export function readProc(path: string, encoding: "latin1" | "utf8" = "latin1"): string {
  return tryReadText(`/proc/${path}`, encoding) ?? "";
}

/** Returns undefined if the link cannot be read. `path` is relative to /proc. */
export function readProcLink(path: string): string | undefined {
  try {
    return readlinkSync(`/proc/${path}`);
  } catch {
    return undefined;
  }
}

/** Reads a line such as `MemTotal: 1024 kB`, and returns its value in bytes. */
export function readProcBytes(path: string, name: string): number | undefined {
  const kibibytes = new RegExp(`^${name}:\\s+(\\d+) kB$`, "m").exec(readProc(path))?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
}

export function listPids(): readonly number[] {
  return readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? Number(name) : []));
}

export function childrenOf(pid: number): readonly number[] {
  return readProc(`${pid}/task/${pid}/children`).split(" ").filter(Boolean).map(Number);
}

/** Returns the process and all its descendants. */
export function findDescendants(of: number): readonly number[] {
  const found: number[] = [];
  const left = [of];
  for (let pid = left.pop(); pid !== undefined; pid = left.pop()) {
    found.push(pid);
    left.push(...childrenOf(pid));
  }
  return found;
}

/**
 * Returns false if the process cannot be read. Other users' processes are in the machine's network.
 */
export function hasOwnNetwork(pid: number): boolean {
  const namespace = readProcLink(`${pid}/ns/net`);
  return namespace !== undefined && namespace !== readProcLink("self/ns/net");
}

/** The mask of this process's bounding, effective or permitted capabilities. Throws without /proc. */
export function readOwnCapabilities(set: "CapBnd" | "CapEff" | "CapPrm"): bigint {
  const status = readFileSync("/proc/self/status", "utf8");
  return BigInt(`0x${new RegExp(`^${set}:\\s*(\\w+)$`, "m").exec(status)?.[1] ?? "0"}`);
}
