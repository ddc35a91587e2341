// @ts-check
/**
 * Delivery times of watch events. A hundred thousand events arrive per second at a client that
 * shares the cores with the measured server. Therefore each event costs only a search for the end
 * of its line, and creates no garbage.
 */

/**
 * Name of the timestamp field. It is the object's last field, so its distance from the end of each
 * line is constant.
 */
const STAMP_NAME = "written";
const STAMP_CHARACTERS = 12;
const BEFORE_STAMP = Buffer.from(`"${STAMP_NAME}":"`);
const BEHIND_STAMP = Buffer.from('"}}}');
const LINE_END = 0x0a;
const POINT = 0x2e;
const ZERO = 0x30;

/** Data of a config map that contains the time of writing. @param {string} text */
export function timestampedData(text) {
  return { text, [STAMP_NAME]: performance.now().toFixed(3).padStart(STAMP_CHARACTERS, "0") };
}

export class DeliveryTimes {
  #times;
  #count = 0;

  /** @param {number} limit maximum number of events */
  constructor(limit) {
    this.#times = new Float64Array(limit);
  }

  get count() {
    return this.#count;
  }

  clear() {
    this.#count = 0;
  }

  /** Quantile in milliseconds; NaN if no event arrived. @param {number} share for example 0.99 */
  quantile(share) {
    const sorted = this.#times.slice(0, this.#count).sort();
    return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
  }

  /** Returns a function that reads the chunks of one watch. @returns {(part: Buffer) => void} */
  createWatchReader() {
    // Only an event that is split between two chunks is copied. V8 runs a full garbage collection
    // when many bytes are allocated outside its heap.
    /** @type {Buffer | undefined} */
    let rest;
    return (part) => {
      const now = performance.now();
      let done = 0;
      for (let end = part.indexOf(LINE_END); end >= 0; end = part.indexOf(LINE_END, done)) {
        const line = rest ? Buffer.concat([rest, part.subarray(0, end)]) : part;
        this.#times[this.#count++] = now - timestampBefore(line, rest ? line.length : end);
        rest = undefined;
        done = end + 1;
      }
      if (done === part.length) return;
      const more = part.subarray(done);
      rest = rest ? Buffer.concat([rest, more]) : Buffer.from(more);
    };
  }
}

/** @param {Buffer} chunk @param {number} lineEnd */
function timestampBefore(chunk, lineEnd) {
  const end = lineEnd - BEHIND_STAMP.length;
  const begin = end - STAMP_CHARACTERS;
  const name = begin - BEFORE_STAMP.length;
  for (let i = 0; i < BEFORE_STAMP.length; i++)
    if (chunk[name + i] !== BEFORE_STAMP[i])
      throw new Error(`no time in the event ${chunk.toString("utf8", Math.max(0, name), lineEnd)}`);
  let micros = 0;
  for (let i = begin; i < end; i++) {
    const character = chunk[i] ?? ZERO;
    if (character !== POINT) micros = micros * 10 + character - ZERO;
  }
  return micros / 1_000;
}
