// @ts-check
/** Runs one load with one library twice, and prints the rate of the second run. */
import { createRequire } from "node:module";
import { root } from "../../lib/prepare.mjs";

const [library, kind = "", bytes, countText, endpoint = ""] = process.argv.slice(2);
const count = Number(countText);
const value = "v".repeat(Number(bytes));
const IN_FLIGHT = 50;
const CONTENDERS = 8;

/**
 * @typedef {object} Client
 * @property {(key: string) => PromiseLike<unknown>} put
 * @property {(key: string) => PromiseLike<unknown>} get resolves with the text
 * @property {(onValue: (text: unknown) => void) => Promise<void>} watch resolves when it watches
 * @property {() => Promise<() => Promise<unknown>>} lock resolves with the function that unlocks
 */

/** @returns {Promise<Client>} */
async function connectSagong() {
  const { connectStore } = await import("@sagong/kv/public-client");
  // A client with a choice of members does more work for each call.
  const store = connectStore({ endpoints: [endpoint, endpoint] });
  return {
    put: (key) => store.put(key, value),
    get: (key) => store.get(key),
    watch: async (onValue) => {
      const watch = await store.watch("watched");
      void (async () => {
        for await (const change of watch) onValue(change.value);
      })();
    },
    lock: async () => {
      const lock = await store.lock("ours");
      return () => lock.unlock();
    },
  };
}

/** @returns {Client} */
function connectEtcd3() {
  const { Etcd3, EtcdLockFailedError } = createRequire(`${root}.tools/etcd3/`)("etcd3");
  const store = new Etcd3({ hosts: endpoint });
  return {
    put: (key) => store.put(key).value(value).exec(),
    get: (key) => store.get(key).string(),
    watch: async (onValue) => {
      const watcher = await store.watch().key("watched").create();
      watcher.on("put", (/** @type {{ value: Buffer }} */ pair) => onValue(pair.value.toString()));
    },
    // Its locks do not wait, so a contender tries again at once.
    lock: async () => {
      for (;;) {
        try {
          const lock = await store.lock("theirs").acquire();
          return () => lock.release();
        } catch (error) {
          if (!(error instanceof EtcdLockFailedError)) throw error;
        }
      }
    },
  };
}

/** @param {unknown} text */
function check(text) {
  if (typeof text !== "string" || text.length !== value.length) throw new Error("a wrong value");
}

const connect = library === "sagong" ? connectSagong : connectEtcd3;
const client = await connect();
const seconds = () => {
  const { user, system } = process.cpuUsage();
  return kind === "lock" ? performance.now() / 1e3 : (user + system) / 1e6;
};
let done = 0;
let began = 0;
/** Counts an operation, and ends the process after the last one. */
function record() {
  if (++done === count) began = seconds();
  if (done < 2 * count) return;
  console.log(count / (seconds() - began));
  process.exit(0);
}

if (kind === "watch") {
  await client.watch((text) => {
    check(text);
    record();
  });
  console.log("ready");
} else if (kind === "lock") {
  const contend = async () => {
    for (const own = await connect(); ; record()) await (await own.lock())();
  };
  await Promise.all(Array.from({ length: CONTENDERS }, contend));
} else {
  const call = async (/** @type {string} */ key) => {
    for (await client.put(key); ; record()) {
      if (kind === "put") await client.put(key);
      else check(await client.get(key));
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, (_, i) => call(`key/${i}`)));
}
