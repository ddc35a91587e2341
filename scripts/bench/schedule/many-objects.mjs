// @ts-check
/**
 * Creates thousands of objects in seconds. One object is created through the API server. Its stored
 * value is then copied directly in the store under other names. Thus the copies have the server's
 * defaults and managed fields in any storage format. The new names have the same length as the
 * original.
 */
import { createEtcdClient, PutRequest, RangeRequest } from "@sagong/kv/client";
import { realClock } from "@sagong/base/real";

const BATCH = 100;
const BATCHES_IN_FLIGHT = 8;

/**
 * Returns a name such as `node-00042`. All names have the same length.
 * @param {string} kind
 * @param {number} i
 */
export const numberedName = (kind, i) => `${kind}-${String(i).padStart(5, "0")}`;

/**
 * @typedef {object} Many
 * @property {string} key key of object 0 in the store
 * @property {number} [from] number of the first object that is written; default: 0 with a model,
 * else 1
 * @property {number} count total number of objects, including object 0 and those before `from`
 * @property {(i: number) => readonly string[]} texts texts that differ in object i, name first, in
 * the order of object 0
 * @property {Buffer} [model] stored value of object 0 if it was deleted; object 0 is then written
 * again
 */

/**
 * The value that the store has for the key.
 * @param {readonly string[]} endpoints
 * @param {string} key
 */
export async function readStoredValue(endpoints, key) {
  const store = createEtcdClient({ endpoints }, { clock: realClock() });
  try {
    const { kvs } = await store.range(RangeRequest.create({ key: Buffer.from(key) }));
    const [first] = kvs;
    if (!first) throw new Error(`The store has no ${key}`);
    return Buffer.from(first.value);
  } finally {
    await store.close();
  }
}

/** @param {readonly string[]} endpoints endpoints of the store @param {Many} many */
export async function cloneStoredObject(
  endpoints,
  { key, count, texts, model, from = model ? 0 : 1 },
) {
  const value = model ?? (await readStoredValue(endpoints, key));
  const store = createEtcdClient({ endpoints }, { clock: realClock() });
  try {
    const own = texts(0);
    for (let at = from; at < count; at += BATCH * BATCHES_IN_FLIGHT) {
      const batches = [];
      for (let b = at; b < Math.min(count, at + BATCH * BATCHES_IN_FLIGHT); b += BATCH) {
        const success = Array.from({ length: Math.min(BATCH, count - b) }, (_, i) => {
          const [name = ""] = texts(b + i);
          const put = PutRequest.create({
            key: Buffer.from(key.replace(own[0] ?? "", name)),
            value: replaceTexts(value, own, texts(b + i)),
          });
          return { request: { kind: /** @type {const} */ ("requestPut"), value: put } };
        });
        batches.push(store.txn({ success }));
      }
      await Promise.all(batches);
    }
  } finally {
    await store.close();
  }
}

/** @param {Buffer} value @param {readonly string[]} from @param {readonly string[]} to */
function replaceTexts(value, from, to) {
  const copy = Buffer.from(value);
  for (const [i, text] of from.entries()) {
    const other = to[i] ?? text;
    if (other.length !== text.length) throw new Error(`"${other}" is not as long as "${text}"`);
    for (let at = value.indexOf(text); at >= 0; at = value.indexOf(text, at + 1))
      copy.write(other, at, "latin1");
  }
  return copy;
}
