/** Finds ports for programs that take a port as a flag and cannot let the system choose one. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";

/**
 * The port range. The system uses ports from 32768 on for outgoing connections, which could take a
 * port before its program listens. Kubernetes' node ports begin at 30000.
 */
const PORTS = { first: 20_000, blocks: 10, blockSize: 1_000 } as const;

/**
 * A port looks free until its program listens, and while that program restarts. Therefore each test
 * worker has its own block of ports, and takes them in turn.
 */
const block = Number(process.env["VITEST_POOL_ID"] ?? randomInt(PORTS.blocks)) % PORTS.blocks;
let turn = randomInt(PORTS.blockSize);

/**
 * Returns unused ports on 127.0.0.1. Each port is held until the last is found, so that no port is
 * returned twice.
 */
export async function freePorts(count: number): Promise<number[]> {
  const held = new Map<number, Server>();
  while (held.size < count) {
    const port = PORTS.first + block * PORTS.blockSize + (turn++ % PORTS.blockSize);
    const server = createServer();
    const isFree = await new Promise<boolean>((resolve) => {
      server.once("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => resolve(true));
    });
    if (isFree) held.set(port, server);
  }
  await Promise.all([...held.values()].map((server) => once(server.close(), "close")));
  return [...held.keys()];
}

/** Returns one unused port of 127.0.0.1. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}
