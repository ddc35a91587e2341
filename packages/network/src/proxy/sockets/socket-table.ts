/**
 * Parses the listening sockets in Linux's /proc/net, and finds the sockets that answer at an
 * address. Pure. `read-sockets.ts` reads the files.
 */

export interface ListeningSocket {
  /**
   * The socket's address. `0.0.0.0` and `::` mean all addresses. IPv4-mapped addresses are written
   * as IPv4.
   */
  readonly address: string;
  readonly port: number;
  /** Identifies the socket among the open files of processes. */
  readonly inode: string;
}

/**
 * State codes of sockets that wait for clients: LISTEN for TCP, and CLOSE for unconnected UDP
 * sockets.
 */
const WAITING = { TCP: "0A", UDP: "07" } as const;

/** Parses /proc/net/tcp, tcp6, udp or udp6 (proc(5)). Numbers are hexadecimal. */
export function parseSocketTable(text: string, protocol: "TCP" | "UDP"): ListeningSocket[] {
  const state = WAITING[protocol];
  const form = new RegExp(
    `^ *\\d+: ([0-9A-F]+):([0-9A-F]{4}) \\S+ ${state}(?: +\\S+){5} +(\\d+)`,
    "gm",
  );
  return [...text.matchAll(form)].map(([, address = "", port = "", inode = ""]) => ({
    address: parseHexAddress(address),
    port: Number.parseInt(port, 16),
    inode,
  }));
}

/**
 * Both ends of all TCP connections in /proc/net/tcp or tcp6, as `address port`. Closed ones stay in the
 * table for a minute (TIME_WAIT).
 */
export function parseConnections(text: string): string[] {
  const form = /^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) ([0-9A-F]+):([0-9A-F]{4}) (?!0A)/gm;
  return [...text.matchAll(form)].flatMap(([, own = "", ownPort = "", far = "", farPort = ""]) => [
    `${parseHexAddress(own)} ${Number.parseInt(ownPort, 16)}`,
    `${parseHexAddress(far)} ${Number.parseInt(farPort, 16)}`,
  ]);
}

/**
 * Returns the sockets that can receive a connection to `address`. The kernel prefers sockets that
 * are bound to exactly this address. Several sockets match if they share the port (SO_REUSEPORT).
 */
export function findAcceptingSockets(
  sockets: readonly ListeningSocket[],
  { address, port }: { readonly address?: string | undefined; readonly port: number },
): readonly ListeningSocket[] {
  const there = sockets.filter((socket) => socket.port === port);
  if (address === undefined) return there;
  for (const bound of [address, "0.0.0.0", "::"]) {
    const found = there.filter((socket) => socket.address === bound);
    if (found.length > 0) return found;
  }
  return [];
}

/** Parses an address. It consists of 32-bit words in little-endian byte order. */
function parseHexAddress(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) =>
    (word.match(/../g) ?? []).toReversed().map((byte) => Number.parseInt(byte, 16)),
  );
  const isMapped = bytes.length === 16 && MAPPED.every((byte, i) => bytes[i] === byte);
  if (bytes.length === 4 || isMapped) return bytes.slice(-4).join(".");
  if (bytes.every((byte) => byte === 0)) return "::";
  const words = Array.from(
    { length: 8 },
    (_, i) => (bytes[2 * i] ?? 0) * 256 + (bytes[2 * i + 1] ?? 0),
  );
  return words.map((word) => word.toString(16)).join(":");
}

/**
 * Prefix of IPv4-mapped addresses ::ffff:0:0/96 (RFC 4291 §2.5.5.2). Java binds IPv4 addresses in
 * this form.
 */
const MAPPED: readonly number[] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];
