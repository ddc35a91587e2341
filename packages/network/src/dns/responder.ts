/** Answers a DNS message from the cluster's records or with the help of upstream servers. */
import { type Clock, delay, type Logger, errorText, type Random, randomBelow } from "@sagong/base";
import { type Answer, decode, type Question } from "dns-packet";
import type { PrivateNames } from "./add-ons.ts";
import type { DnsMetrics } from "./dns-metrics.ts";
import {
  opcodeOf,
  type Protocol,
  type Query,
  RCODE,
  readQuery,
  type Reply,
  upstreamQuery,
  writeReply,
} from "./query.ts";
import { type Forwarder, withId } from "./upstream/forwarder.ts";
import { WaitSlots } from "./waiting-places.ts";
import { addressRecord, type ClusterZone } from "./zone/cluster-zone.ts";
import type { ZoneRecord } from "./zone/record.ts";

export interface ResponderParts {
  readonly zone: ClusterZone;
  readonly peers?: PrivateNames | undefined;
  /** Whether the informers of the zone have synced. */
  readonly isReady: () => boolean;
  /** Undefined: queries for names outside the cluster are refused. */
  readonly forwarder: Forwarder | undefined;
  /** Whether a sender's queries must not be forwarded. Default: all are forwarded. */
  readonly isStranger?: ((sender: string) => boolean) | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: Pick<DnsMetrics, "recordAnswer" | "nowMs"> | undefined;
}

/** Maximum length of a chain of aliases. */
const ALIASES_MAX = 8;
/**
 * TTL of the names from pod annotations. It is short, because a replacement pod has a new address
 * at once.
 */
const PEER_TTL_SECONDS = 1;
/**
 * A container can send a query before this server knows its pod's address. Such queries wait, up to
 * these limits. The wait is shorter than the resolvers' timeouts.
 */
const NEW_POD_WAIT_MS = 2_000;
const NEW_POD_POLL_MS = 20;
const WAITING_MAX = 100;

export class Responder {
  readonly #parts: ResponderParts;
  readonly #waiting = new WaitSlots(WAITING_MAX);

  constructor(parts: ResponderParts) {
    this.#parts = parts;
  }

  /** Resolves with undefined if the message needs no response. `from` is the sender's address. */
  async answer(message: Buffer, protocol: Protocol, from?: string): Promise<Buffer | undefined> {
    const query = readQuery(message, protocol);
    if (query === undefined) return undefined;
    const { metrics, forwarder } = this.#parts;
    const beganMs = metrics?.nowMs() ?? 0;
    const reply = await this.#reply(query, from);
    const isForwarded = Buffer.isBuffer(reply);
    const response = isForwarded
      ? withId(reply, query.id)
      : writeReply(query, reply, { recurses: forwarder !== undefined });
    const plugin = isForwarded ? "forward" : "kubernetes";
    metrics?.recordAnswer({ query, bytes: message.length, response, plugin, beganMs });
    return response;
  }

  async #reply(query: Query, from: string | undefined): Promise<Reply | Buffer> {
    const [question, another] = query.questions;
    if (opcodeOf(query) !== 0) return { rcode: RCODE.notImplemented };
    if (question === undefined || another) return { rcode: RCODE.formatError }; // RFC 9619 allows only one question.
    if (query.edns && query.edns.ednsVersion > 0) return { rcode: RCODE.badVersion };
    const { type, class: kind } = question;
    if (kind !== "IN" || type === "AXFR" || type === "IXFR") return { rcode: RCODE.refused };
    if (!this.#parts.isReady()) return { rcode: RCODE.serverFailure };
    const { peers } = this.#parts;
    const name = question.name.toLowerCase();
    // NXDOMAIN would be final, but resolvers try again after SERVFAIL.
    if (peers?.isFromUnknownPod(name) && !(await this.#waitForPod(name, from)))
      return { rcode: RCODE.serverFailure };
    const addresses = peers?.addressesOf(name, from);
    // Other records of a headless service, such as SRV, come from the zone.
    const isOfZone = addresses?.length !== 0 && type === "SRV" && this.#parts.zone.recordsOf(name);
    return addresses && !isOfZone
      ? this.#peerReply(question, addresses)
      : this.#resolve(query, question, from);
  }

  /** Resolves with false if the query got no place in the wait queue or lost its place. */
  async #waitForPod(name: string, from: string | undefined): Promise<boolean> {
    const place = this.#waiting.take(from ?? "");
    if (!place) return false;
    const { clock, peers } = this.#parts;
    const untilMs = clock.monotonicMs() + NEW_POD_WAIT_MS;
    try {
      while (peers?.isFromUnknownPod(name) && clock.monotonicMs() < untilMs) {
        if (!place.isHeld()) return false;
        await delay(clock, NEW_POD_POLL_MS);
      }
      return true;
    } finally {
      place.release();
    }
  }

  /** A negative response has no SOA record, so that clients do not cache it (RFC 2308 §5). */
  #peerReply(question: Question, addresses: readonly string[]): Reply {
    const records = addresses
      .map((address) => ({ ...addressRecord(address), name: question.name, ttl: PEER_TTL_SECONDS }))
      .filter(({ type }) => matchesQueryType(question, type));
    return {
      rcode: addresses.length === 0 ? RCODE.nameError : RCODE.noError,
      isAuthoritative: true,
      answers: this.#rotate(records).map(answerOf),
    };
  }

  async #resolve(
    query: Query,
    question: Question,
    from: string | undefined,
  ): Promise<Reply | Buffer> {
    const { zone, isStranger } = this.#parts;
    const answers: Answer[] = [];
    let name = question.name.toLowerCase();
    for (let aliases = 0; aliases <= ALIASES_MAX; aliases++) {
      const records = zone.recordsOf(name);
      const apex = zone.zoneOf(name);
      if (records === undefined && apex === undefined) {
        if (from !== undefined && isStranger?.(from)) return { rcode: RCODE.refused };
        return aliases === 0
          ? this.#forward(query, question)
          : this.#followExternalAlias(query, { ...question, name }, answers);
      }
      const found = this.#rotate(records ?? []).filter(({ type }) =>
        matchesQueryType(question, type),
      );
      // The response uses the same spelling as the query. Some clients check this as a protection
      // against forged responses.
      const owner = aliases === 0 ? { name: question.name } : {};
      answers.push(...found.map((record) => answerOf({ ...record, ...owner })));
      const alias = records?.find(({ type }) => type === "CNAME");
      if (alias?.type !== "CNAME" || found.length > 0) {
        return {
          rcode: records === undefined ? RCODE.nameError : RCODE.noError,
          isAuthoritative: true,
          answers,
          authorities: found.length > 0 ? [] : [answerOf(zone.authorityRecord(apex ?? zone.name))],
          additionals: this.#srvTargetAddresses(found),
        };
      }
      answers.push(answerOf({ ...alias, ...owner }));
      name = alias.data;
    }
    return { rcode: RCODE.serverFailure };
  }

  /** Addresses of the targets in SRV records, so that clients do not have to ask for them. */
  #srvTargetAddresses(records: readonly ZoneRecord[]): readonly Answer[] {
    const targets = new Set(
      records.flatMap((one) => (one.type === "SRV" ? [one.data.target] : [])),
    );
    return [...targets]
      .flatMap((name) => this.#parts.zone.recordsOf(name) ?? [])
      .filter(({ type }) => type === "A" || type === "AAAA")
      .map(answerOf);
  }

  /** Rotates the records randomly, because many clients use the first address. */
  #rotate(records: readonly ZoneRecord[]): readonly ZoneRecord[] {
    const first = randomBelow(this.#parts.random, records.length);
    return [...records.slice(first), ...records.slice(0, first)];
  }

  async #forward(query: Query, question: Question): Promise<Reply | Buffer> {
    const { forwarder, logger } = this.#parts;
    if (forwarder === undefined) return { rcode: RCODE.refused };
    try {
      return await forwarder.ask(upstreamQuery(query, question), query.protocol);
    } catch (error) {
      logger.warn("no answer from the upstream servers", { error: errorText(error) });
      return { rcode: RCODE.serverFailure };
    }
  }

  /**
   * Answers a query whose alias points outside the cluster. Returns the alias, followed by the
   * upstream records for its target.
   */
  async #followExternalAlias(
    query: Query,
    question: Question,
    aliases: readonly Answer[],
  ): Promise<Reply> {
    if (this.#parts.forwarder === undefined) return { rcode: RCODE.noError, answers: aliases };
    // Uses TCP, because only a complete response can be appended to the alias.
    const reply = await this.#forward({ ...query, protocol: "tcp" }, question);
    if (!Buffer.isBuffer(reply)) return reply;
    const { flags = 0, answers = [], authorities = [] } = decode(reply);
    return { rcode: flags & 15, answers: [...aliases, ...answers], authorities };
  }
}

function matchesQueryType({ type: asked }: Question, type: string): boolean {
  return asked === type || (asked as string) === "ANY"; // The types of dns-packet do not contain ANY.
}

function answerOf(record: ZoneRecord): Answer {
  // The types of dns-packet require mutable lists, although it does not change them.
  return (record.type === "TXT" ? { ...record, data: [...record.data] } : record) as Answer;
}
