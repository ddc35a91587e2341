// @ts-check
/** Fills a member with all keys of a key space, and notes the progress beside its data folder. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { PutRequest } from "@sagong/kv/client";

/** @typedef {import("./key-space.mjs").KeySpace} KeySpace */
/** @typedef {{ keys: number, valueBytes: number, filled: number, seconds: number }} Progress */

const IN_FLIGHT = 16;
/** Less than the default of `--max-request-bytes`. */
const TXN_VALUE_BYTES_MAX = 1_000_000;
/** The progress is noted after this many keys. An interrupted fill continues from there. */
const STEP_KEYS = 500_000;
const TIMEOUT_MS = 300_000;

/**
 * Puts the keys that are missing according to the progress file.
 * @param {import("@sagong/kv/client").EtcdClient} client
 * @param {KeySpace} space
 * @param {{ file: string, putsPerTxn: number, onStep: (filled: number, perSecond: number) => void }} options
 * @returns {Promise<Progress>} `seconds` includes earlier runs on this folder
 */
export async function fill(client, space, { file, putsPerTxn, onStep }) {
  const progress = readProgress(file, space);
  const perTxn = Math.min(putsPerTxn, Math.floor(TXN_VALUE_BYTES_MAX / space.valueBytes));
  while (progress.filled < space.count) {
    const began = performance.now();
    const end = Math.min(space.count, progress.filled + STEP_KEYS);
    let next = progress.filled;
    const putUntilEnd = async () => {
      while (next < end) {
        const success = putsOf(space, next, Math.min(perTxn, end - next));
        next += success.length;
        await client.txn({ success }, { timeoutMs: TIMEOUT_MS });
      }
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, putUntilEnd));
    const seconds = (performance.now() - began) / 1_000;
    onStep(end, (end - progress.filled) / seconds);
    progress.filled = end;
    progress.seconds += seconds;
    writeFileSync(`${file}.new`, JSON.stringify(progress));
    renameSync(`${file}.new`, file);
  }
  return progress;
}

/**
 * Throws if the folder was filled with another key space.
 * @param {string} file
 * @param {KeySpace} space
 * @returns {Progress}
 */
export function readProgress(file, { count: keys, valueBytes }) {
  if (!existsSync(file)) return { keys, valueBytes, filled: 0, seconds: 0 };
  /** @type {Progress} */
  const progress = JSON.parse(readFileSync(file, "utf8"));
  if (progress.keys === keys && progress.valueBytes === valueBytes) return progress;
  throw new Error(
    `${file} is for --keys ${progress.keys} --value-bytes ${progress.valueBytes}: ` +
      "use these flags, or another --data-dir",
  );
}

/**
 * @param {KeySpace} space
 * @param {number} first
 * @param {number} count
 * @returns {import("@sagong/kv/client").RequestOp[]}
 */
function putsOf(space, first, count) {
  return Array.from({ length: count }, (_, i) => ({
    request: {
      kind: "requestPut",
      value: PutRequest.create({ key: space.key(first + i), value: space.value(first + i, 0) }),
    },
  }));
}
