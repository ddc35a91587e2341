// @ts-check
/** The time from the start of a member's process to its first answer. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { RangeRequest, RangeResponse } from "@sagong/kv/client";
import { openConnection } from "../store/load/connection.mjs";
import { withPrefix } from "../store/load/message-cutter.mjs";

const START_LIMIT_MS = 1_800_000;
const POLL_MS = 2;

/**
 * Starts the member and sends the request until it is answered. Rejects with the member's log if it
 * exits.
 * @param {import("./clusters.mjs").Cluster} cluster
 * @param {import("./clusters.mjs").ClusterMember} member a member that is not running
 * @param {RangeRequest} request
 */
export async function startAndRead(cluster, member, request) {
  const framed = withPrefix(RangeRequest.encode(request));
  const began = performance.now();
  cluster.startMember(member);
  while (cluster.running.includes(member) && performance.now() - began < START_LIMIT_MS) {
    const response = await tryRange(member.endpoint, framed);
    if (response !== undefined) return { ms: performance.now() - began, response };
    await sleep(POLL_MS);
  }
  const log = readFileSync(member.log, "utf8").slice(-2_000);
  throw new Error(`${cluster.kind} did not answer after its start:\n${log}`);
}

/**
 * @param {string} endpoint
 * @param {Buffer} framed
 * @returns {Promise<RangeResponse | undefined>} undefined if the member does not serve yet
 */
async function tryRange(endpoint, framed) {
  const connection = await openConnection(endpoint).catch(() => undefined);
  if (connection === undefined) return undefined;
  try {
    return await new Promise((resolve) => {
      /** @type {RangeResponse | undefined} */
      let response;
      connection.call("/etcdserverpb.KV/Range", framed, {
        onMessage: (bytes, start, end) => {
          response = RangeResponse.decode(new Uint8Array(bytes.subarray(start, end)));
        },
        onEnd: (status) => resolve(status === 0 ? response : undefined),
      });
    });
  } finally {
    connection.close();
  }
}
