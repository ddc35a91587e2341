// @ts-check
/** Writes to all keys in turn, at a given rate of puts. */

const VALUE_BYTES = 256;
/** gRPC's status code DEADLINE_EXCEEDED. */
const DEADLINE_EXCEEDED = 4;
/**
 * Maximum number of unanswered puts. At this limit the store cannot keep up, and the rate falls.
 */
const UNDER_WAY_MAX = 1_000;

/**
 * Whether an error is only a timeout. A busy machine causes some timeouts, which are not the
 * store's fault.
 * @param {unknown} error
 */
export function isTimeout(error) {
  return error instanceof Error && "code" in error && error.code === DEADLINE_EXCEEDED;
}

export class SteadyWriter {
  #client;
  #sent = 0;
  #underWay = 0;
  /** @type {unknown} */
  #failure;
  #value = new Uint8Array(VALUE_BYTES).fill(0x76);
  done = 0;
  revision = 0;

  #keys;

  /** @param {import("@sagong/kv/client").EtcdClient} client @param {number} keys */
  constructor(client, keys) {
    this.#client = client;
    this.#keys = keys;
  }

  /**
   * Sends the missing puts. Throws if an earlier put failed.
   * @param {number} wanted total number of puts since the start
   */
  catchUpWith(wanted) {
    if (this.#failure) throw this.#failure;
    while (this.#sent < wanted && this.#underWay < UNDER_WAY_MAX) void this.#put();
  }

  async #put() {
    this.#underWay++;
    const key = new TextEncoder().encode(`growth/${this.#sent++ % this.#keys}`);
    try {
      const { header } = await this.#client.put({ key, value: this.#value });
      this.revision = header?.revision ?? this.revision;
      this.done++;
    } catch (error) {
      if (!isTimeout(error)) this.#failure = error;
    }
    this.#underWay--;
  }
}
