/** Performs an action on one object after another. A failure does not stop the others. */
import { delay, errorText } from "@sagong/base";
import type { ActionRequest, ActionResult } from "../../protocol/actions.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { pageClock } from "../clock.ts";
import { call } from "../session.ts";

export interface Progress extends ActionResult {
  readonly kind: "waiting" | "done" | "failed";
}

interface PerformOptions {
  /** Stops before the next request. */
  readonly signal: AbortSignal;
  /** Gets the progress of all objects, in the order of `places`. */
  readonly onProgress: (all: readonly Progress[]) => void;
}

/** Pause between two rounds of a drain. */
const RETRY_MS = 2_000;

/** Never rejects. */
export async function performAction(
  request: Pick<ActionRequest, "action" | "replicas">,
  places: readonly ObjectLocation[],
  { signal, onProgress }: PerformOptions,
): Promise<void> {
  let all = places.map((): Progress => ({ kind: "waiting", text: "" }));
  onProgress(all);
  for (const [index, { type, namespace, name }] of places.entries()) {
    while (all[index]?.kind === "waiting" && !signal.aborted) {
      const progress = await call("act", { type, namespace, name, ...request }).then(
        (result): Progress => ({ ...result, kind: result.waiting ? "waiting" : "done" }),
        (error: unknown): Progress => ({ kind: "failed", text: errorText(error) }),
      );
      all = all.with(index, progress);
      onProgress(all);
      if (progress.kind === "waiting") await delay(pageClock, RETRY_MS);
    }
  }
}
