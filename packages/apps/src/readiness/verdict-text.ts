import { serviceStateText } from "@sagong/addons/annotations";
import { podProblemText } from "./pod-problem.ts";
import type { Verdict } from "./verdict.ts";

const FIXED_TEXTS = {
  up: "is ready",
  done: "is done",
  repeats: "is done, and restarts",
  stopped: "is stopped",
  "no-replicas": "has no replicas",
  "replaced-by-hand": "changes when you delete its pods",
  starting: "it is starting",
  unsettled: "it has just started",
  "no-pods": "cannot create pods",
  unschedulable: "fits on no node",
  image: "cannot get its image",
};

/** The rest of a sentence that begins with the workload. For `waiting`, a clause of its own. */
export function verdictText({ kind, cause }: Verdict): string {
  if (cause.kind === "status")
    return `${kind === "failed" ? "cannot become ready: " : ""}${cause.why}`;
  if (cause.kind === "no-image") return `cannot start without its image ${cause.image}`;
  if (cause.kind === "stuck") return `cannot start: ${podProblemText(cause)}`;
  if (cause.kind === "blocked") return `is ${serviceStateText(cause)}`;
  if (cause.kind === "restarting") return `keeps ${serviceStateText(cause)}`;
  if (cause.kind === "exited") return serviceStateText(cause);
  if (cause.kind === "crashed") {
    if (cause.exitCode === 0) return "ended, but it should keep running";
    return `${cause.isJob ? "failed" : "crashed"} with exit code ${cause.exitCode}`;
  }
  if (cause.kind === "unhealthy") {
    const line = cause.output.trim().split("\n").at(-1);
    return line ? `is unhealthy: ${line}` : "is unhealthy";
  }
  if (cause.kind === "timeout") {
    const state = cause.state ? `: ${serviceStateText(cause.state)}` : "";
    return `is not ready after ${cause.ms / 1_000} s${state}`;
  }
  return FIXED_TEXTS[cause.kind];
}
