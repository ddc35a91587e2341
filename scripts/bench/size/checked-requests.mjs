// @ts-check
/** Gets, overwrites and paged lists of random keys. Each throws if the store's answer is wrong. */
import { randomInt } from "node:crypto";
import { RangeRequest } from "@sagong/kv/client";

/** @typedef {import("@sagong/kv/client").EtcdClient} EtcdClient */
/** @typedef {{ revision: number, stamp: number }} Write */

/** The page size of kubectl and of Kubernetes' informers. */
const PAGE_KEYS = 500;
const OPTIONS = { timeoutMs: 300_000 };

export class CheckedRequests {
  /** The key of the last acknowledged write. */
  lastWritten = 0;
  /** The revision of the latest list. No later list needs an older one. */
  listRevision = 0;
  #space;
  /** The last acknowledged write by key. @type {Map<number, Write>} */
  #writes = new Map();

  /** @param {import("./key-space.mjs").KeySpace} space */
  constructor(space) {
    this.#space = space;
  }

  /** The keys that were overwritten since `forgetWrites()`. */
  get written() {
    return [...this.#writes.keys()];
  }

  forgetWrites() {
    this.#writes.clear();
  }

  /** @param {EtcdClient} client @param {AbortSignal} [signal] */
  async overwrite(client, signal) {
    const number = randomInt(this.#space.count);
    const stamp = randomInt(1, 2 ** 32);
    const put = { key: this.#space.key(number), value: this.#space.value(number, stamp) };
    const revision = (await client.put(put, { ...OPTIONS, signal })).header?.revision ?? 0;
    if (revision < (this.#writes.get(number)?.revision ?? 0)) return;
    this.#writes.set(number, { revision, stamp });
    this.lastWritten = number;
  }

  /** @param {EtcdClient} client @param {number} [number] */
  async get(client, number = randomInt(this.#space.count)) {
    const { request, check } = this.prepareGet(number);
    check(await client.range(request, OPTIONS));
  }

  /**
   * Returns a request for one key, and the check of its answer. The answer must not be older than
   * the writes that are acknowledged now.
   * @param {number} number
   */
  prepareGet(number) {
    const key = this.#space.key(number);
    const write = this.#writes.get(number);
    /** @param {import("@sagong/kv/client").RangeResponse} response */
    const check = ({ kvs: [found] }) => {
      if (found === undefined) throw new Error(`${key.toString()} is missing`);
      const stamp = this.#space.check(number, found);
      if (write === undefined || found.modRevision > write.revision) return;
      if (found.modRevision === write.revision && stamp === write.stamp) return;
      throw new Error(`${key.toString()} lacks the acknowledged write ${write.revision}`);
    };
    return { request: RangeRequest.create({ key }), check };
  }

  /** Lists one folder in pages at one revision, and returns its number of keys. @param {EtcdClient} client */
  async list(client) {
    const folder = randomInt(this.#space.folders);
    const prefix = this.#space.prefix(folder);
    const rangeEnd = Buffer.from(`${prefix.slice(0, -1)}0`);
    const total = this.#space.countIn(folder);
    let [key, revision, seen] = [Buffer.from(prefix), 0, 0];
    for (let hasMore = true; hasMore;) {
      const page = await client.range({ key, rangeEnd, revision, limit: PAGE_KEYS }, OPTIONS);
      if (page.count !== total - seen) {
        throw new Error(`a page of ${prefix} counts ${page.count} keys, expected ${total - seen}`);
      }
      revision ||= page.header?.revision ?? 0;
      this.listRevision = revision;
      for (const found of page.kvs) {
        if (Buffer.compare(found.key, key) < 0) throw new Error(`${prefix} is not in order`);
        if (found.modRevision > revision) throw new Error(`${prefix} changed between its pages`);
        this.#space.check(this.#space.numberOf(found.key), found);
        key = Buffer.concat([found.key, Buffer.of(0)]);
      }
      seen += page.kvs.length;
      hasMore = page.more;
    }
    if (seen !== total) throw new Error(`${prefix} has ${seen} keys, expected ${total}`);
    return seen;
  }
}
