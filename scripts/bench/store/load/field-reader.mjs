// @ts-check
/**
 * Reads fields of a protobuf message in place. A load needs only one or two fields. Fully decoding
 * a million events per second would make the client the bottleneck.
 */

/** Wire types: the low bits of a tag. */
const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 };

export class FieldReader {
  /** @type {Buffer} */
  bytes = Buffer.alloc(0);
  at = 0;
  end = 0;

  /** @param {Buffer} bytes @param {number} start @param {number} end */
  over(bytes, start, end) {
    this.bytes = bytes;
    this.at = start;
    this.end = end;
    return this;
  }

  /** Returns the next field's tag (number × 8 + wire type); 0 at the end. */
  tag() {
    return this.at < this.end ? this.varint() : 0;
  }

  /**
   * Reads a varint, which is exact below 2^53. Larger numbers (random ids) are skipped correctly,
   * but their value is inexact.
   */
  varint() {
    let value = 0;
    let factor = 1;
    for (;;) {
      if (this.at >= this.end) throw new Error("Cannot read a message: it ends in a number");
      const byte = /** @type {number} */ (this.bytes[this.at++]);
      if (byte < 0x80) return value + byte * factor;
      value += (byte - 0x80) * factor;
      factor *= 0x80;
    }
  }

  /** Reads the length of a bytes field. Afterwards, `at` points to the first of those bytes. */
  length() {
    const length = this.varint();
    if (length > this.end - this.at) throw new Error("Cannot read a message: it is cut off");
    return length;
  }

  /** @param {number} tag */
  skip(tag) {
    const wire = tag & 7;
    if (wire === WIRE.varint) this.varint();
    else if (wire === WIRE.bytes) {
      // Two statements, because reading the length moves `at`.
      const length = this.length();
      this.at += length;
    } else if (wire === WIRE.fixed64) this.at += 8;
    else if (wire === WIRE.fixed32) this.at += 4;
    else throw new Error(`Cannot read a message: wire type ${wire}`);
  }
}

/** Tag of a field that is a number. @param {number} field */
export const varintField = (field) => field * 8 + WIRE.varint;
/** Tag of a field that is a message, text or bytes. @param {number} field */
export const bytesField = (field) => field * 8 + WIRE.bytes;
