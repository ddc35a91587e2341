// @ts-check
/**
 * The header block of a gRPC request (RFC 7541). The first request of a method adds its fields to
 * the server's table. Later requests refer to them in a few bytes, like those of every client.
 * Nothing is ever evicted, because the table's 4,096 bytes are far more than these fields need.
 */

/** Fields of the static table (RFC 7541, appendix A), used completely or for their names only. */
const METHOD_POST = 0x83;
const SCHEME_HTTP = 0x86;
const NAME = { ":path": 4, ":authority": 1, "content-type": 31, "user-agent": 58 };
/** Index of the newest dynamic entry of this connection (RFC 7541 §2.3.3). */
const NEWEST = 62;
const TABLE_BYTES = 4_096;
const ENTRY_OVERHEAD_BYTES = 32;
const INDEXED = 0x80;
const INCREMENTAL = 0x40;

export class RequestFields {
  #authority;
  /** Entries as `name\0value`, in the order in which they were added. @type {string[]} */
  #entries = [];
  #tableBytes = 0;
  /** Path → block. Valid until the table changes. @type {Map<string, Buffer>} */
  #blocks = new Map();

  /** @param {string} authority for example `127.0.0.1:2379` */
  constructor(authority) {
    this.#authority = authority;
  }

  /**
   * Returns the header block of a path. The blocks must be sent in the order in which they were
   * requested.
   * @param {string} path for example `/etcdserverpb.KV/Put`
   */
  block(path) {
    const known = this.#blocks.get(path);
    if (known !== undefined) return known;
    const before = this.#entries.length;
    const block = Buffer.concat([
      Uint8Array.of(METHOD_POST, SCHEME_HTTP),
      this.#field(":path", path),
      this.#field(":authority", this.#authority),
      this.#field("content-type", "application/grpc"),
      this.#field("te", "trailers"),
      this.#field("user-agent", "sagong-bench"),
    ]);
    // New entries change the index of older ones, so the cached blocks are invalid.
    if (this.#entries.length > before) this.#blocks.clear();
    else this.#blocks.set(path, block);
    return block;
  }

  /** @param {string} name @param {string} value */
  #field(name, value) {
    const entry = `${name}\0${value}`;
    const position = this.#entries.indexOf(entry);
    if (position >= 0)
      return encodeInteger(NEWEST + this.#entries.length - 1 - position, 7, INDEXED);
    this.#entries.push(entry);
    this.#tableBytes += name.length + value.length + ENTRY_OVERHEAD_BYTES;
    if (this.#tableBytes > TABLE_BYTES) {
      throw new Error(
        `Cannot add ${name} to the header table: ${this.#tableBytes} bytes, expected at most ${TABLE_BYTES}`,
      );
    }
    const index = /** @type {Record<string, number>} */ (NAME)[name];
    return index === undefined
      ? Buffer.concat([Uint8Array.of(INCREMENTAL), encodeString(name), encodeString(value)])
      : Buffer.concat([encodeInteger(index, 6, INCREMENTAL), encodeString(value)]);
  }
}

/** Encodes a string (RFC 7541 §5.2) without Huffman coding. @param {string} value */
function encodeString(value) {
  return Buffer.concat([encodeInteger(value.length, 7, 0), Buffer.from(value, "latin1")]);
}

/**
 * Encodes an integer (RFC 7541 §5.1).
 * @param {number} value
 * @param {number} prefixBits
 * @param {number} pattern
 */
function encodeInteger(value, prefixBits, pattern) {
  const limit = (1 << prefixBits) - 1;
  if (value < limit) return Buffer.of(pattern | value);
  const bytes = [pattern | limit];
  let rest = value - limit;
  for (; rest >= 0x80; rest >>= 7) bytes.push((rest & 0x7f) | 0x80);
  bytes.push(rest);
  return Buffer.from(bytes);
}
