/** Forwards queries to the servers that the machine uses, or to configured ones. */
import { randomInt } from "node:crypto";
import { Resolver } from "node:dns";
import { parseSocketAddress, type SocketAddress } from "@sagong/api/meta";
import { type Clock, errorText } from "@sagong/base";
import { decode, TRUNCATED_RESPONSE } from "dns-packet";
import { type Protocol, RCODE } from "../query.ts";
import { AnswerCache } from "./answer-cache.ts";
import { sendQuery } from "./exchange.ts";

const DNS_PORT = 53;
/** Maximum number of servers to try per query: the same limit as in resolv.conf (MAXNS). */
const SERVERS_MAX = 3;
/** Maximum number of concurrent queries. Each needs a socket. */
const ASKING_MAX = 500;

/** The servers in the current /etc/resolv.conf, which changes when a laptop changes its network. */
export function systemServers(): readonly SocketAddress[] {
  return new Resolver().getServers().flatMap((text) => parseSocketAddress(text, DNS_PORT) ?? []);
}

export class Forwarder {
  readonly #servers: () => readonly SocketAddress[];
  readonly #clock: Clock;
  readonly cache: AnswerCache;
  readonly #closing = new AbortController();
  #asking = 0;

  /** `servers`: returns the servers in the order in which to try them. */
  constructor(servers: () => readonly SocketAddress[], dependencies: { readonly clock: Clock }) {
    this.#servers = servers;
    this.#clock = dependencies.clock;
    this.cache = new AnswerCache(dependencies);
  }

  /**
   * Forwards a query. `query` and the response have the ID 0. Rejects if no server sends a usable
   * response.
   */
  async ask(query: Buffer, protocol: Protocol): Promise<Buffer> {
    const key = `${protocol} ${query.toString("latin1")}`;
    const known = this.cache.get(key);
    if (known) return known;
    if (this.#asking >= ASKING_MAX)
      throw new Error(`${ASKING_MAX} queries are already being forwarded`);
    this.#asking += 1;
    try {
      const answer = await this.#queryUpstreams(query, protocol);
      const flags = answer.readUInt16BE(2);
      const isWhole = (flags & TRUNCATED_RESPONSE) === 0;
      if (isWhole) this.cache.put(key, answer);
      return answer;
    } finally {
      this.#asking -= 1;
    }
  }

  /** Aborts the running queries. */
  close(): void {
    this.#closing.abort(new Error("closed"));
  }

  async #queryUpstreams(query: Buffer, protocol: Protocol): Promise<Buffer> {
    const around = { clock: this.#clock, signal: this.#closing.signal };
    const faults: string[] = [];
    for (const server of this.#servers().slice(0, SERVERS_MAX)) {
      const numbered = withId(query, randomInt(2 ** 16));
      try {
        const answer = await sendQuery({ server, protocol, query: numbered }, around);
        const fault = findResponseError(answer, numbered);
        if (fault === undefined) return withId(answer, 0);
        faults.push(fault);
      } catch (error) {
        faults.push(errorText(error));
      }
    }
    throw new Error(faults.join("; ") || "there is no upstream server");
  }
}

export function withId(message: Buffer, id: number): Buffer {
  const copy = Buffer.from(message);
  copy.writeUInt16BE(id);
  return copy;
}

/**
 * Returns the reason why a response is unusable. It may not match the query, or it may be an error
 * that another server might not return.
 */
function findResponseError(answer: Buffer, query: Buffer): string | undefined {
  const { type, flags = 0, questions: [said] = [] } = decode(answer);
  const [asked] = decode(query).questions ?? [];
  const isSame =
    said?.type === asked?.type && said?.name.toLowerCase() === asked?.name.toLowerCase();
  if (type !== "response" || !isSame) return "the response does not match the query";
  const rcode = flags & 15;
  return rcode === RCODE.noError || rcode === RCODE.nameError
    ? undefined
    : `the response has the code ${rcode}`;
}
