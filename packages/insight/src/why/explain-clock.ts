/**
 * Explains a node whose clock is ahead of that of the machine that asks. If it is behind, its last
 * report only looks old, as if the store took no writes. Then `why` on the node's machine tells. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { humanDuration } from "@sagong/api/meta";
import { type Answer, nameOf, trouble } from "./answer.js";
import type { Facts } from "./facts.js";

/** Smallest difference that is reported. Tokens have less tolerance than that. */
const MIN_AHEAD_MS = 60_000;

export function explainClock({ nowMs }: Facts, node: Stored<Node>): Answer | undefined {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  const aheadMs = Date.parse(ready?.lastHeartbeatTime ?? "") - nowMs;
  if (Number.isNaN(aheadMs) || aheadMs < MIN_AHEAD_MS) return undefined;
  const text = `has a clock that is ${humanDuration(aheadMs)} ahead of this machine's`;
  return trouble(nameOf("node", node), text, {
    field: "status.conditions[type=Ready].lastHeartbeatTime",
    help: [
      "synchronize the clocks of both machines (NTP): each may refuse tokens and certificates that the other has issued",
    ],
  });
}
