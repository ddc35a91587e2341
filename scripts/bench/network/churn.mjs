// @ts-check
/**
 * Changes the endpoints of a service while clients connect and send data. It counts connections
 * that were cut or refused although a healthy endpoint existed all the time. It also measures how
 * long a removed endpoint still gets new connections. The removed servers keep running, so that
 * such connections are visible.
 */
import { once } from "node:events";
import { connect } from "node:net";
import { startEchoServer, waitUntil, findAnsweringServer } from "./network-bench.mjs";
import { median, quantile } from "../shared/statistics.mjs";

const SERVERS = 8;
const HELD = 20;
const CLIENTS = 4;
const CHANGE_MS = 250;
const PAUSE_MS = 2;

/**
 * @param {import("./network-bench.mjs").NetworkBench} bench
 * @param {{ mode: import("./network-bench.mjs").Mode, seconds: number }} options
 */
export async function measureChurn(bench, { mode, seconds }) {
  const servers = await Promise.all(
    Array.from({ length: SERVERS }, (_, i) => startEchoServer(`127.1.0.${i + 1}`)),
  );
  const hosts = servers.map(({ host }) => host);
  const name = `churn-${mode}`;
  const ip = await bench.createService(name, hosts);
  const proxy = bench.startProxy(mode);
  await waitUntil("the service answers", async () => hosts.includes(await findAnsweringServer(ip)));

  const stop = new AbortController();
  /** @type {string[]} */
  const faults = [];
  const held = await Promise.all(Array.from({ length: HELD }, () => EchoConnection.open(ip)));
  let connections = 0;
  /** Start time of the last connection to each endpoint. @type {Map<string, number>} */
  const lastBeginMs = new Map();
  const clients = Array.from({ length: CLIENTS }, async () => {
    while (!stop.signal.aborted) {
      const beginMs = performance.now();
      await findAnsweringServer(ip).then(
        (host) => {
          connections++;
          lastBeginMs.set(host, Math.max(beginMs, lastBeginMs.get(host) ?? 0));
        },
        (error) => faults.push(`a new connection: ${error}`),
      );
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  });

  /**
   * Functions that return how long each removed endpoint still got connections. Each is called at
   * the end of its endpoint's absence.
   * @type {(() => number)[]}
   */
  const departures = [];
  /** @type {number[]} */
  const lateMs = [];
  const end = performance.now() + seconds * 1_000;
  for (let change = 0; performance.now() < end; change++) {
    // Half of the servers are endpoints at any time. With each change one leaves and another joins.
    const serving = [...hosts, ...hosts].slice(change % SERVERS, (change % SERVERS) + SERVERS / 2);
    const left = servers[(change + SERVERS - 1) % SERVERS];
    await bench.setEndpoints(name, serving);
    const sinceMs = performance.now();
    await new Promise((resolve) => setTimeout(resolve, CHANGE_MS));
    for (const talk of held) await talk.say(`${change}`).catch((error) => faults.push(`${error}`));
    const latenessMs = (/** @type {string} */ host) =>
      Math.max(0, (lastBeginMs.get(host) ?? 0) - sinceMs);
    if (left && change > 0) departures.push(() => latenessMs(left.host));
    if (departures.length > SERVERS / 4) lateMs.push(departures.shift()?.() ?? 0);
  }
  stop.abort();
  await Promise.all(clients);
  lateMs.push(...departures.map((lateness) => lateness()));
  for (const talk of held) talk.close();
  for (const server of servers) server.close();
  await bench.stopComponent(proxy);
  return {
    mode,
    changes: lateMs.length,
    connections,
    held: HELD,
    faults,
    lateP50Ms: median(lateMs),
    lateMaxMs: quantile(lateMs, 1),
  };
}

/** A long-lived connection. */
class EchoConnection {
  #socket;

  /** @param {import("node:net").Socket} socket */
  constructor(socket) {
    this.#socket = socket;
    socket.on("error", () => socket.destroy());
  }

  /** @param {string} host */
  static async open(host) {
    const socket = connect({ host, port: 80, noDelay: true });
    await once(socket, "data");
    return new EchoConnection(socket);
  }

  /** @param {string} words */
  async say(words) {
    if (this.#socket.destroyed || this.#socket.readableEnded)
      throw new Error("a connection that stays was cut");
    const heard = once(this.#socket, "data");
    this.#socket.write(words);
    const [answer] = await heard;
    if (String(answer) !== words) throw new Error(`expected "${words}", heard "${answer}"`);
  }

  close() {
    this.#socket.destroy();
  }
}
