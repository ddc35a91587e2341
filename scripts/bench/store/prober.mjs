// @ts-check
/** Sends small reads at a steady rate beside a load. They show how long the load blocks other clients. */
import { setTimeout as sleep } from "node:timers/promises";
import { RangeRequest } from "@sagong/kv/client";
import { openConnection } from "./load/connection.mjs";
import { Histogram } from "./load/histogram.mjs";
import { withPrefix } from "./load/message-cutter.mjs";

const EVERY_MS = 5;
/** Maximum number of unanswered reads. More reads would only queue. */
const UNDER_WAY_MAX = 90;
const MS = 1_000;

/** @typedef {{ type: "probe", endpoint: string, key: string, seconds: number }} ProbeJob */

/**
 * Reads one key at the steady rate, and returns the times of the answers. Unanswered reads count
 * with the time that they have waited so far.
 * @param {ProbeJob} job
 */
export async function runProbe({ endpoint, key, seconds }) {
  const connection = await openConnection(endpoint);
  const request = RangeRequest.create({ key: Buffer.from(key), serializable: true });
  const framed = withPrefix(RangeRequest.encode(request));
  const times = new Histogram();
  /** Send times of the unanswered reads. @type {Set<number>} */
  const underWay = new Set();
  /** @type {string | undefined} */
  let refusal;
  const timer = setInterval(() => {
    if (underWay.size >= UNDER_WAY_MAX) return;
    const sentAt = performance.now();
    underWay.add(sentAt);
    connection.call("/etcdserverpb.KV/Range", framed, {
      onMessage: () => {},
      onEnd: (status, text) => {
        underWay.delete(sentAt);
        times.record(performance.now() - sentAt);
        if (status !== 0) refusal ??= `${status} ${text}`;
      },
    });
  }, EVERY_MS);
  try {
    await sleep(seconds * MS);
    if (refusal !== undefined) throw new Error(`a call was refused: ${refusal}`);
    for (const sentAt of underWay) times.record(performance.now() - sentAt);
    return times.summary();
  } finally {
    clearInterval(timer);
    connection.close();
  }
}
