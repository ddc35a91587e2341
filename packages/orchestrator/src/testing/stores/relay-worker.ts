/**
 * The program of the relay's thread. On loopback, all members have the same address. Therefore each
 * member has ports of its own at the relay, and the port tells who calls.
 */
import { once } from "node:events";
import type { Socket } from "node:net";
import { parentPort, workerData } from "node:worker_threads";
import { realClock } from "@sagong/base/real";
import { type LinkQuality, PeerRelay, type Route } from "./peer-relay.ts";

export interface Peer {
  readonly name: string;
  readonly peerPort: number;
}

/** The ports of the relay for one calling member. */
export interface Entrance {
  /** A SOCKS5 proxy that leads to all peers. */
  readonly socksPort: number;
  /** Pairs of a peer's port and the relay's port that leads to it. */
  readonly routes: readonly (readonly [number, number])[];
}

export type LinkChange = readonly [from: string, to: string, quality: Partial<LinkQuality>];

const ANY_PORT = { host: "127.0.0.1", port: 0 };

const peers: readonly Peer[] = workerData;
const relay = new PeerRelay(realClock());
const callers = new Set<string>();

parentPort?.postMessage(await Promise.all(peers.map(({ name }) => openEntrance(name))), []);
parentPort?.on("message", (changes: readonly LinkChange[]) => {
  for (const change of changes) relay.setLink(...change);
  parentPort?.postMessage([...callers], []);
});

async function openEntrance(from: string): Promise<Entrance> {
  const routeTo = ({ name, peerPort }: Peer): Route => {
    callers.add(from);
    return { from, to: name, target: { host: "127.0.0.1", port: peerPort } };
  };
  const socksPort = await relay.listen(ANY_PORT, async (caller) => {
    const port = await acceptSocks(caller).catch(() => undefined); // The caller has hung up.
    const peer = peers.find(({ peerPort }) => peerPort === port);
    return peer && routeTo(peer);
  });
  const routes: [number, number][] = [];
  for (const peer of peers) {
    routes.push([peer.peerPort, await relay.listen(ANY_PORT, () => routeTo(peer))]);
  }
  return { socksPort, routes };
}

/** Answers a SOCKS5 client (RFC 1928), and returns the port that it asks for. The host is ignored. */
async function acceptSocks(caller: Socket): Promise<number> {
  // The client writes each message at once, and waits for its answer.
  await once(caller, "data");
  caller.write(Uint8Array.of(5, 0));
  const request: Buffer = (await once(caller, "data"))[0];
  caller.pause().write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
  return request.readUInt16BE(request.length - 2);
}
