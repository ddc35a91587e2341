/** The annotation with which the loss of a node is noticed sooner than usual: `10s`. Pure. */
import { parseDurationMs } from "@sagong/base";
import type { Node } from "../gen/core-v1.ts";

export const HEARTBEAT_TIMEOUT = "sagong.dev/heartbeat-timeout";
/** A machine sets this while its service restarts. Its pods then keep the usual grace period. */
export const SERVICE_RESTART = "sagong.dev/service-restart";

/** The minimum bounds the writes of a node. The maximum is the usual grace period. */
const TIMEOUT_MS_MIN = 5_000;
const TIMEOUT_MS_MAX = 50_000;

/** Undefined without a valid annotation. */
export function heartbeatTimeoutMs({ metadata }: Pick<Node, "metadata">): number | undefined {
  const text = metadata.annotations?.[HEARTBEAT_TIMEOUT];
  const ms = text === undefined ? undefined : parseDurationMs(text);
  return ms !== undefined && ms >= TIMEOUT_MS_MIN && ms <= TIMEOUT_MS_MAX ? ms : undefined;
}

/** Undefined unless the node has an invalid annotation. */
export function heartbeatTimeoutError(node: Pick<Node, "metadata">): string | undefined {
  const text = node.metadata.annotations?.[HEARTBEAT_TIMEOUT];
  if (text === undefined || heartbeatTimeoutMs(node) !== undefined) return undefined;
  const range = `${TIMEOUT_MS_MIN / 1_000}s to ${TIMEOUT_MS_MAX / 1_000}s`;
  return `annotation ${HEARTBEAT_TIMEOUT} is ${JSON.stringify(text)}, expected a duration from ${range}`;
}
