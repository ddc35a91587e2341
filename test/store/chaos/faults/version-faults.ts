/** Operations on a running cluster: restarts and changed flags. */
import { errorText } from "@sagong/base";
import type { Flags } from "../../../support/store-process.ts";
import { pick } from "../../../support/pick.ts";
import { shuffle } from "./choices.ts";
import type { ChaosFault, FaultContext } from "./fault.ts";

/** Flags that may differ between the members of a cluster. */
const CHANGES: readonly Flags[] = [
  { "snapshot-count": 100, "snapshot-catchup-entries": 10 },
  { "snapshot-count": 5_000, "snapshot-catchup-entries": 1_000 },
  { "heartbeat-interval": 50, "election-timeout": 500 },
  { "heartbeat-interval": 200, "election-timeout": 2_000 },
  { "heartbeat-interval": 100, "election-timeout": 1_000 },
  { "experimental-transport": "grpc-js" },
  { "experimental-transport": "http2" },
  { "watch-progress-notify-interval": "500ms" },
];

/** Time after which an operator would continue or undo the change. The heal waits longer. */
const SERVES_LIMIT_MS = 15_000;

export const VERSION_FAULTS: readonly ChaosFault[] = [
  { group: "versions", name: "rolling-restart-with-changed-flags", strike: rollingRestart },
];

/**
 * Sends SIGTERM to the members one by one. Each member stops once the previous one serves again. If
 * another fault is active, a member may not serve in time. The check after the heal then shows
 * whether something is wrong.
 */
async function rollingRestart(scene: FaultContext): Promise<void> {
  const change = pick(scene.random, CHANGES);
  const words = Object.entries(change).map(([flag, value]) => `--${flag}=${value}`);
  for (const member of shuffle(scene.random, scene.cluster.members)) {
    scene.note(`SIGTERM, and a start with ${words.join(" ")}`, member);
    member.flags = { ...member.flags, ...change };
    await member.stop();
    member.launch();
    try {
      await member.ready(SERVES_LIMIT_MS);
    } catch (error) {
      scene.note(`does not serve yet: ${errorText(error).trimEnd().split("\n").at(-1)}`, member);
    }
  }
}
