/**
 * Claims a pod address range for a node whose port is chosen by the system. No other node on this
 * machine gets the same range. Each range maps to one TCP port, and a process owns the range while
 * it listens on that port. The kernel thus prevents two owners, and frees the range when its owner
 * dies.
 */
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { HOST } from "./layout.ts";

export interface PodRange {
  /** For example `127.1.2.128/25`. */
  readonly cidr: string;
  release(): Promise<void>;
}

/** A /25 has 126 usable addresses. A node runs at most 110 pods. */
const PREFIX = 25;
const RANGE_ADDRESSES = 2 ** (32 - PREFIX);
/**
 * Ranges are taken from 127.1.0.0 to 127.63.255.255. Clusters with fixed ports use the addresses
 * from 127.64 on.
 */
const FIRST_ADDRESS = 127 * 2 ** 24 + 2 ** 16;
const RANGES = (63 * 2 ** 16) / RANGE_ADDRESSES;
/** The lowest port that maps to a range. Systems choose free ports starting at 32768 or 49152. */
const FIRST_PORT = 2 ** 16 - RANGES;
/** Maximum attempts to get a port that maps to a range. On Linux, one port in fifty does not. */
const MAX_TRIES = 50;

export async function claimPodRange(): Promise<PodRange> {
  const passed: Server[] = [];
  try {
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const server = createServer((socket) => socket.destroy());
      server.listen({ port: 0, host: HOST, exclusive: true });
      await once(server, "listening");
      // A listening TCP server's address is never a string or null.
      const { port } = server.address() as AddressInfo;
      if (port >= FIRST_PORT) return { cidr: rangeOf(port), release: () => close(server) };
      passed.push(server); // Kept open for now, or the system might choose the same port again.
    }
  } finally {
    await Promise.all(passed.map(close));
  }
  throw new Error(
    `Cannot find addresses for pods: the system chose ${MAX_TRIES} ports below ${FIRST_PORT}, expected a higher one (net.ipv4.ip_local_port_range)`,
  );
}

/** The address range that belongs to `port`, which must be at least `FIRST_PORT`. */
export function rangeOf(port: number): string {
  const address = FIRST_ADDRESS + (port - FIRST_PORT) * RANGE_ADDRESSES;
  const parts = [24, 16, 8, 0].map((shift) => (address >>> shift) & 255);
  return `${parts.join(".")}/${PREFIX}`;
}

async function close(server: Server): Promise<void> {
  server.close();
  await once(server, "close");
}
