/**
 * The delay before a connection is retried (gRPC, "Connection Backoff Protocol"). It grows with
 * each failure, is measured from the start of the attempt, and has a random part, so that clients
 * do not all reconnect at once.
 */
import { backoffMs, type BackoffPolicy, type Random, randomFraction } from "@sagong/base";
import { RECONNECT_MAX_MS, RECONNECT_MIN_MS } from "../../channel-options.js";

const RECONNECT: BackoffPolicy = {
  firstMs: RECONNECT_MIN_MS,
  maxMs: RECONNECT_MAX_MS,
  factor: 1.6,
};
const JITTER = 0.2;

/** The delay after `failures` consecutive failures (at least one). */
export function reconnectDelayMs(failures: number, random: Random): number {
  return backoffMs(RECONNECT, failures) * (1 - JITTER + 2 * JITTER * randomFraction(random));
}
