/**
 * Finds the account at the other end of a loopback connection. Linux lists each socket with its
 * owner in /proc/net/tcp and tcp6 (proc(5)). Other systems have no such table.
 */
import { readFile } from "node:fs/promises";
import { isIPv4, type Socket } from "node:net";
import { endianness } from "node:os";
import { hasCode } from "@sagong/base";
import { IS_LINUX } from "./platform.ts";

/** The kernel writes a table page by page, and may skip a line while other sockets close. */
const READS_MAX = 3;
const IPV4_MAPPED = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];
const IPV6_LOOPBACK = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1];

/**
 * Whether the client of an accepted connection belongs to this process's user, or to root. Always
 * true on other systems than Linux.
 */
export async function isFromOwnUser(socket: Socket): Promise<boolean> {
  if (!IS_LINUX) return true;
  const client = formatEnd(socket.remoteAddress, socket.remotePort);
  const server = formatEnd(socket.localAddress, socket.localPort);
  if (!client || !server) return false;
  for (let read = 0; read < READS_MAX && !socket.destroyed; read++) {
    for (const name of ["tcp", "tcp6"] as const) {
      if (client[name] === undefined) continue;
      // A closed socket has the inode 0, and shows root as its owner.
      const line = String.raw`: ${client[name]} ${server[name]}(?: +\S+){4} +(\d+) +\S+ +[1-9]`;
      const [, owner] = new RegExp(line).exec(await TABLES[name].read()) ?? [];
      if (owner !== undefined) return [0, process.geteuid?.()].includes(Number(owner));
    }
  }
  return false;
}

/** One end of a connection as each table writes it. An IPv6 socket can have an IPv4 address. */
function formatEnd(
  address = "",
  port = 0,
): { readonly tcp?: string; readonly tcp6: string } | undefined {
  const format = (bytes: readonly number[]): string => {
    const words = endianness() === "LE" ? Buffer.from(bytes).swap32() : Buffer.from(bytes);
    return `${words.toString("hex")}:${port.toString(16).padStart(4, "0")}`.toUpperCase();
  };
  if (address === "::1") return { tcp6: format(IPV6_LOOPBACK) };
  if (!isIPv4(address)) return undefined;
  const bytes = address.split(".").map(Number);
  return { tcp: format(bytes), tcp6: format([...IPV4_MAPPED, ...bytes]) };
}

/** A read takes some milliseconds, so connections that arrive together share one. */
class SocketTable {
  readonly #path: string;
  #last: Promise<unknown> = Promise.resolve();
  #next: Promise<string> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** The read begins after this call. An older table could name a former owner of the same port. */
  read(): Promise<string> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined;
      const text = readFile(this.#path, "latin1").catch((error: unknown) => {
        if (hasCode(error, "ENOENT")) return ""; // The kernel has no IPv6.
        throw error;
      });
      this.#last = Promise.allSettled([text]);
      return text;
    });
    return this.#next;
  }
}

const TABLES = { tcp: new SocketTable("/proc/net/tcp"), tcp6: new SocketTable("/proc/net/tcp6") };
