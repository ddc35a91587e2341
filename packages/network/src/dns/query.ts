/**
 * Parses queries, and writes responses in a form that the client supports. `dns-packet` encodes the
 * messages.
 */
import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  CHECKING_DISABLED,
  decode,
  DNSSEC_OK,
  encode,
  encodingLength,
  type OptAnswer,
  type Question,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from "dns-packet";

/** Response codes (RFC 1035 §4.1.1, RFC 6891). */
export const RCODE = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
  badVersion: 16,
} as const;

export type Protocol = "udp" | "tcp";

export interface Query {
  readonly id: number;
  readonly flags: number;
  readonly questions: readonly Question[];
  /** EDNS record (RFC 6891). Undefined if the client does not support EDNS. */
  readonly edns: OptAnswer | undefined;
  readonly protocol: Protocol;
}

export interface Reply {
  readonly rcode: number;
  readonly isAuthoritative?: boolean;
  readonly answers?: readonly Answer[];
  readonly authorities?: readonly Answer[];
  readonly additionals?: readonly Answer[];
}

const HEADER_BYTES = 12;
const RESPONSE_BIT = 0x80;
/** Maximum size of a UDP message without EDNS (RFC 1035 §4.2.1). */
const UDP_BYTES = 512;
const TCP_BYTES = 65_535;
/**
 * Maximum size of a UDP message that passes most networks without fragmentation (DNS flag day
 * 2020).
 */
const UDP_BYTES_MAX = 1232;

/**
 * Parses a query. Returns undefined if the message is not a query, because then no response is
 * expected.
 */
export function readQuery(message: Buffer, protocol: Protocol): Query | undefined {
  if (message.length < HEADER_BYTES || (message.readUInt8(2) & RESPONSE_BIT) !== 0) {
    return undefined;
  }
  try {
    const { id = 0, flags = 0, questions = [], additionals = [] } = decode(message);
    // A name with binary data or with a dot inside a label cannot be echoed correctly in the
    // response.
    const repeated = encode({ questions }).subarray(HEADER_BYTES);
    const asked = message.subarray(HEADER_BYTES, HEADER_BYTES + repeated.length);
    if (!repeated.equals(asked)) throw new Error("the question has a name of another form");
    const edns = additionals.find((one) => one.type === "OPT");
    return { id, flags, questions, edns, protocol };
  } catch {
    // A message without a readable question gets an error response.
    const [id, flags] = [message.readUInt16BE(0), message.readUInt16BE(2)];
    return { id, flags, questions: [], edns: undefined, protocol };
  }
}

/** The operation code. 0 is a standard query. */
export function opcodeOf({ flags }: Query): number {
  return (flags >> 11) & 15;
}

/** Maximum size of the response. */
export function maxResponseBytes({ protocol, edns }: Query): number {
  return protocol === "tcp" ? TCP_BYTES : Math.max(UDP_BYTES, edns?.udpPayloadSize ?? 0);
}

/**
 * Writes a response. If it is too long, records are removed and the message is marked as truncated,
 * so that the client repeats the query over TCP.
 */
export function writeReply(
  query: Query,
  reply: Reply,
  { recurses }: { readonly recurses: boolean },
): Buffer {
  const {
    rcode,
    isAuthoritative = false,
    answers = [],
    authorities = [],
    additionals = [],
  } = reply;
  const flags =
    (query.flags & RECURSION_DESIRED) |
    (query.flags & (15 << 11)) |
    (isAuthoritative ? AUTHORITATIVE_ANSWER : 0) |
    (recurses ? RECURSION_AVAILABLE : 0) |
    (rcode & 15);
  const edns = query.edns ? [ednsOptRecord({ extendedRcode: rcode >> 4 })] : [];
  const packet = {
    type: "response" as const,
    id: query.id,
    flags,
    questions: [...query.questions],
    answers: [...answers],
    authorities: [...authorities],
    additionals: [...additionals, ...edns],
  };
  const limit = maxResponseBytes(query);
  if (encodingLength(packet) <= limit) return encode(packet);
  const bare = { ...packet, answers: [], authorities: [], additionals: edns };
  const whole = { ...bare, answers: packet.answers };
  if (encodingLength(whole) <= limit) return encode(whole);
  let room = limit - encodingLength(bare);
  const fitting = packet.answers.filter((answer) => {
    room -= encodingLength({ answers: [answer] }) - HEADER_BYTES;
    return room >= 0;
  });
  return encode({ ...bare, flags: flags | TRUNCATED_RESPONSE, answers: fitting });
}

/**
 * Builds the query for an upstream server, without the data that only concerns the client's
 * connection.
 */
export function upstreamQuery(query: Query, question: Question): Buffer {
  const { flags, edns } = query;
  const asked = flags & (CHECKING_DISABLED | RECURSION_DESIRED);
  const wantsSignatures = edns ? edns.flags & DNSSEC_OK : 0;
  const udpPayloadSize = Math.min(maxResponseBytes(query), UDP_BYTES_MAX);
  const additionals = edns ? [ednsOptRecord({ flags: wantsSignatures, udpPayloadSize })] : [];
  return encode({ type: "query", id: 0, flags: asked, questions: [question], additionals });
}

function ednsOptRecord({
  flags = 0,
  extendedRcode = 0,
  udpPayloadSize = UDP_BYTES_MAX,
}): OptAnswer {
  return {
    type: "OPT",
    name: ".",
    udpPayloadSize,
    extendedRcode,
    ednsVersion: 0,
    flags,
    flag_do: (flags & DNSSEC_OK) !== 0,
    options: [],
  };
}
