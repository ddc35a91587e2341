/**
 * Reads and reduces the record TTLs in a message. Works on the encoded bytes, so that records of
 * unknown types stay unchanged.
 */
const HEADER_BYTES = 12;
/** Length of type and class, which follow the name of a question. */
const QUESTION_BYTES = 4;
/** Length of type, class, lifetime and data length, which follow the name of a record. */
const RECORD_BYTES = 10;
/** Record type that has flags in place of the lifetime. */
const OPT = 41;

/**
 * The shortest lifetime of all records. Undefined if there are none. Throws if the message is
 * incomplete.
 */
export function ttlSeconds(message: Buffer): number | undefined {
  const all = ttlOffsets(message).map((at) => message.readUInt32BE(at));
  return all.length === 0 ? undefined : Math.min(...all);
}

/** A copy of the message in which all lifetimes are reduced. */
export function reduceTtls(message: Buffer, seconds: number): Buffer {
  const copy = Buffer.from(message);
  for (const at of ttlOffsets(copy)) {
    copy.writeUInt32BE(Math.max(0, copy.readUInt32BE(at) - seconds), at);
  }
  return copy;
}

function ttlOffsets(message: Buffer): readonly number[] {
  const count = (at: number): number => message.readUInt16BE(at);
  let at = HEADER_BYTES;
  for (let i = 0; i < count(4); i++) at = endOfName(message, at) + QUESTION_BYTES;
  const found: number[] = [];
  for (let i = 0; i < count(6) + count(8) + count(10); i++) {
    at = endOfName(message, at);
    if (message.readUInt16BE(at) !== OPT) found.push(at + 4);
    at += RECORD_BYTES + message.readUInt16BE(at + 8);
  }
  return found;
}

/**
 * Position after a name. A name ends with an empty label or with a pointer to the rest of the name
 * (RFC 1035 §4.1.4).
 */
function endOfName(message: Buffer, from: number): number {
  let at = from;
  for (;;) {
    const length = message.readUInt8(at);
    if (length >= 0xc0) return at + 2;
    at += 1 + length;
    if (length === 0) return at;
  }
}
