// @ts-check
/**
 * The keys and values of the size benchmark. Both are functions of a key's number, so every answer
 * can be checked without a copy of the data.
 */
import { createHash } from "node:crypto";

/** Keys per folder, which is one resource in one namespace. */
const FOLDER_KEYS = 2_000;
const RESOURCES = ["pods", "configmaps", "secrets", "events", "replicasets", "endpointslices"];
/** A value starts with its stamp, which tells the writes of one key apart. */
export const STAMP_BYTES = 4;
export const VALUE_BYTES_MAX = 1_000_000;
/** Values are cut from this much noise, so that a database cannot compress them. */
const NOISE_BYTES = 16 * 1024 * 1024;

/** @type {Buffer | undefined} */
let noise;

export class KeySpace {
  /** @param {number} count @param {number} valueBytes */
  constructor(count, valueBytes) {
    this.count = count;
    this.valueBytes = valueBytes;
    this.folders = Math.ceil(count / FOLDER_KEYS);
  }

  /** Neighbouring numbers get distant keys. @param {number} number */
  key(number) {
    const name = `app-${hex(scramble(number))}-${number.toString(36)}`;
    return Buffer.from(this.prefix(number % this.folders) + name, "latin1");
  }

  /** @param {Uint8Array} key */
  numberOf(key) {
    const text = Buffer.from(key).toString("latin1");
    return Number.parseInt(text.slice(text.lastIndexOf("-") + 1), 36);
  }

  /** @param {number} folder */
  prefix(folder) {
    return `/registry/${RESOURCES[folder % RESOURCES.length]}/team-${hex(scramble(folder))}/`;
  }

  /** @param {number} folder */
  countIn(folder) {
    return Math.ceil((this.count - folder) / this.folders);
  }

  /** @param {number} number @param {number} stamp 0 for the first value */
  value(number, stamp) {
    const value = Buffer.allocUnsafe(this.valueBytes);
    value.writeUInt32BE(stamp);
    value.set(this.#body(number, stamp), STAMP_BYTES);
    return value;
  }

  /**
   * Returns the stamp of a value. Throws if the value was never written to this key.
   * @param {number} number
   * @param {{ key: Uint8Array, value: Uint8Array }} found
   */
  check(number, { key, value }) {
    const expected = this.key(number);
    if (!expected.equals(key)) {
      throw new Error(
        `got the key ${Buffer.from(key).toString()}, expected ${expected.toString()}`,
      );
    }
    if (value.length === this.valueBytes) {
      const stamp = new DataView(value.buffer, value.byteOffset).getUint32(0);
      if (this.#body(number, stamp).equals(value.subarray(STAMP_BYTES))) return stamp;
    }
    throw new Error(`${expected.toString()} has a value that was never written to it`);
  }

  /** @param {number} number @param {number} stamp */
  #body(number, stamp) {
    noise ??= createHash("shake256", { outputLength: NOISE_BYTES }).update("size").digest();
    const start = scramble(scramble(number) ^ stamp) % (NOISE_BYTES - this.valueBytes);
    return noise.subarray(start, start + this.valueBytes - STAMP_BYTES);
  }
}

/** Maps 32-bit numbers to 32-bit numbers, one to one. @param {number} number */
function scramble(number) {
  let x = Math.imul(number + 1, 0x9e3779b1);
  x = Math.imul(x ^ (x >>> 15), 0x85ebca6b);
  return (x ^ (x >>> 13)) >>> 0;
}

/** @param {number} number */
function hex(number) {
  return number.toString(16).padStart(8, "0");
}
