/** The times that a run's conditions make unavoidable. Checks add them to their own limits. */
import { bytesPerMs, slowStartRoundTrips } from "../network/uplink.ts";
import type { Conditions } from "../traffic/conditions.ts";
import { dataSetSizes } from "../traffic/data-set-client.ts";

/** A write at a follower needs two round trips and a sync, and may wait for an earlier write. */
const WRITE_ROUND_TRIPS = 4;
const WRITE_SYNCS = 3;

/** The time to send `bytes` to a member, while `peers` members share the sender's uplink. */
export function transferMs(conditions: Conditions, bytes: number, peers: number): number {
  const slowStartMs = slowStartRoundTrips(bytes) * conditions.roundTripMs;
  return slowStartMs + (peers * bytes) / bytesPerMs(conditions);
}

/** The time of a small write that waits for the largest one. */
export function writeMs(conditions: Conditions, peers: number): number {
  const { roundTripMs, syncMs } = conditions;
  const { writeBytes } = dataSetSizes(conditions);
  const largestMs =
    transferMs(conditions, writeBytes, 1) + transferMs(conditions, writeBytes, peers);
  return WRITE_ROUND_TRIPS * roundTripMs + WRITE_SYNCS * syncMs + largestMs;
}
