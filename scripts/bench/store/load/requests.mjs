// @ts-check
/**
 * The requests of the generator. The store's own codecs encode them once, and later changes are
 * made in place. Each object serves one call at a time: the result of `next()` is copied before the
 * next request is created.
 */
import {
  Compare,
  CompareResult,
  CompareTarget,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from "@sagong/kv/client";
import { bytesField, FieldReader, varintField } from "./field-reader.mjs";
import { withPrefix } from "./message-cutter.mjs";

/**
 * @typedef {object} Keys the keys of a job: `prefix` and a number with leading zeros
 * @property {string} prefix
 * @property {number} count
 * @property {number} bytes length of a whole key
 */

/**
 * @typedef {object} Requests
 * @property {string} path
 * @property {(key: number) => Buffer} next the framed request for the key of that number
 * @property {(bytes: Buffer, start: number, end: number) => boolean} isAnswer whether this is the
 * expected answer
 */

const HEADER = bytesField(1);

/** @param {Keys} keys @param {number} number */
export function keyOf({ prefix, bytes }, number) {
  return Buffer.from(prefix + String(number).padStart(bytes - prefix.length, "0"), "latin1");
}

/** @param {number} bytes */
export function valueOf(bytes) {
  return new Uint8Array(bytes).fill(0x78);
}

/**
 * @param {Buffer} bytes
 * @param {number} end position after the last digit
 * @param {number} number
 */
function writeDigits(bytes, end, number) {
  let rest = number;
  for (let at = end - 1; rest > 0; at--) {
    bytes[at] = 0x30 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
}

/** The position of a key's number in an encoded request. */
class KeySlot {
  #bytes;
  #end;
  #zeros;

  /** @param {Buffer} framed @param {Keys} keys */
  constructor(framed, keys) {
    const key = keyOf(keys, 0);
    this.#bytes = framed;
    this.#zeros = Buffer.alloc(key.length - keys.prefix.length, "0");
    this.#end = framed.indexOf(key) + key.length;
    if (this.#end < key.length) throw new Error("Cannot find the key in its request");
  }

  /** @param {number} number */
  write(number) {
    this.#bytes.set(this.#zeros, this.#end - this.#zeros.length);
    writeDigits(this.#bytes, this.#end, number);
  }
}

/** @implements {Requests} */
export class PutRequests {
  path = "/etcdserverpb.KV/Put";
  #framed;
  #key;
  #reader = new FieldReader();

  /** @param {Keys} keys @param {number} valueBytes */
  constructor(keys, valueBytes) {
    const message = PutRequest.create({ key: keyOf(keys, 0), value: valueOf(valueBytes) });
    this.#framed = withPrefix(PutRequest.encode(message));
    this.#key = new KeySlot(this.#framed, keys);
  }

  /** @param {number} key */
  next(key) {
    this.#key.write(key);
    return this.#framed;
  }

  /** @type {Requests["isAnswer"]} */
  isAnswer(bytes, start, end) {
    return this.#reader.over(bytes, start, end).tag() === HEADER;
  }
}

/** @implements {Requests} */
export class RangeRequests {
  path = "/etcdserverpb.KV/Range";
  #framed;
  #key;
  #reader = new FieldReader();

  /** @param {Keys} keys @param {{ serializable: boolean }} options */
  constructor(keys, { serializable }) {
    const message = RangeRequest.create({ key: keyOf(keys, 0), serializable });
    this.#framed = withPrefix(RangeRequest.encode(message));
    this.#key = new KeySlot(this.#framed, keys);
  }

  /** @param {number} key */
  next(key) {
    this.#key.write(key);
    return this.#framed;
  }

  /** Checks that the requested key was returned. @type {Requests["isAnswer"]} */
  isAnswer(bytes, start, end) {
    return countKeys(this.#reader.over(bytes, start, end)) === 1;
  }
}

/** Reads all keys in one response. @implements {Requests} */
export class LargeRangeRequests {
  path = "/etcdserverpb.KV/Range";
  #framed;
  #count;
  #reader = new FieldReader();

  /** @param {Keys} keys @param {{ count: number }} options */
  constructor(keys, { count }) {
    this.#count = count;
    const key = keyOf(keys, 0);
    const message = RangeRequest.create({ key, rangeEnd: keyOf(keys, count) });
    this.#framed = withPrefix(RangeRequest.encode(message));
  }

  next() {
    return this.#framed;
  }

  /** @type {Requests["isAnswer"]} */
  isAnswer(bytes, start, end) {
    return countKeys(this.#reader.over(bytes, start, end)) === this.#count;
  }
}

/** @param {FieldReader} reader a reader of a RangeResponse */
function countKeys(reader) {
  let keys = 0;
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === bytesField(2)) keys++;
    reader.skip(tag);
  }
  return keys;
}

/**
 * Puts a key if its mod revision is the one that this client last saw, as every Kubernetes update
 * does. Each key is used by only one instance of this class, so that every compare succeeds and
 * every transaction writes.
 * @implements {Requests}
 */
export class TxnRequests {
  path = "/etcdserverpb.KV/Txn";
  #keys;
  #valueBytes;
  #reader = new FieldReader();
  /** Last known mod revision by key. @type {Map<number, number>} */
  #modRevisions = new Map();
  #key = 0;

  /** @param {Keys} keys @param {number} valueBytes */
  constructor(keys, valueBytes) {
    this.#keys = keys;
    this.#valueBytes = valueBytes;
  }

  /** @param {number} number */
  next(number) {
    this.#key = number;
    const key = keyOf(this.#keys, number);
    const value = valueOf(this.#valueBytes);
    const message = TxnRequest.create({
      compare: [
        Compare.create({
          result: CompareResult.EQUAL,
          target: CompareTarget.MOD,
          key,
          targetUnion: { kind: "modRevision", value: this.#modRevisions.get(number) ?? 0 },
        }),
      ],
      success: [{ request: { kind: "requestPut", value: PutRequest.create({ key, value }) } }],
      failure: [{ request: { kind: "requestRange", value: RangeRequest.create({ key }) } }],
    });
    return withPrefix(TxnRequest.encode(message));
  }

  /**
   * Checks that the compare succeeded. Otherwise nothing was written.
   * @type {Requests["isAnswer"]}
   */
  isAnswer(bytes, start, end) {
    const reader = this.#reader.over(bytes, start, end);
    let succeeded = false;
    for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
      if (tag === HEADER) {
        const length = reader.length();
        this.#modRevisions.set(this.#key, revisionIn(bytes, reader.at, reader.at + length));
        reader.at += length;
      } else if (tag === varintField(2)) succeeded = reader.varint() === 1;
      else reader.skip(tag);
    }
    return succeeded;
  }
}

/**
 * Puts a key if it has a mod revision. The store does the work of a Kubernetes update, but the
 * client can choose any existing key without knowing its revision.
 * @implements {Requests}
 */
export class UpdateRequests {
  path = "/etcdserverpb.KV/Txn";
  #framed;
  #slots;
  #reader = new FieldReader();

  /** @param {Keys} keys @param {number} valueBytes */
  constructor(keys, valueBytes) {
    const [key, value] = [keyOf(keys, 0), valueOf(valueBytes)];
    const exists = Compare.create({
      result: CompareResult.GREATER,
      target: CompareTarget.MOD,
      key,
      targetUnion: { kind: "modRevision", value: 0 },
    });
    const message = TxnRequest.create({
      compare: [exists],
      success: [{ request: { kind: "requestPut", value: PutRequest.create({ key, value }) } }],
    });
    this.#framed = withPrefix(TxnRequest.encode(message));
    const put = this.#framed.subarray(this.#framed.lastIndexOf(key));
    this.#slots = [new KeySlot(this.#framed, keys), new KeySlot(put, keys)];
  }

  /** @param {number} key */
  next(key) {
    for (const slot of this.#slots) slot.write(key);
    return this.#framed;
  }

  /** Checks that the compare succeeded. @type {Requests["isAnswer"]} */
  isAnswer(bytes, start, end) {
    const reader = this.#reader.over(bytes, start, end);
    for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
      if (tag === varintField(2)) return reader.varint() === 1;
      reader.skip(tag);
    }
    return false;
  }
}

/**
 * Returns the revision in a ResponseHeader.
 * @type {(bytes: Buffer, start: number, end: number) => number}
 */
export function revisionIn(bytes, start, end) {
  const reader = new FieldReader().over(bytes, start, end);
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === varintField(3)) return reader.varint();
    reader.skip(tag);
  }
  return 0;
}
