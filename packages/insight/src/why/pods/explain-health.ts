/** Explains a container that does not pass its health check (`sagong.dev/health-check`). Pure. */
import { HEALTH_CHECK, healthOf } from "@sagong/addons/annotations";
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { probeHelp, probeText } from "./probe-text.ts";

/** Undefined if the first container has no such check, or passes it. */
export function explainHealth(
  facts: Facts,
  pod: Stored<Pod>,
  commands: { readonly logs: string; readonly exec: string },
): Answer | undefined {
  const { state, output = "" } = healthOf(pod) ?? {};
  if (state !== "starting" && state !== "unhealthy") return undefined;
  const { name, readinessProbe: probe } = pod.spec?.containers[0] ?? {};
  const about = nameOf("pod", pod);
  const check = probe ? `its health check, ${probeText(probe)}` : "the HEALTHCHECK of its image";
  const field = probe
    ? "spec.containers[0].readinessProbe"
    : `metadata.annotations[${HEALTH_CHECK}]`;
  if (state === "starting") {
    const status = pod.status?.containerStatuses?.find((one) => one.name === name);
    const since = ageOf(status?.state?.running?.startedAt, facts.nowMs);
    return problemAnswer(about, `has been running for ${since}, and has not yet passed ${check}`, {
      field,
      isTransient: true,
    });
  }
  return problemAnswer(about, `is unhealthy: it fails ${check}`, {
    field,
    evidence: output.split("\n").filter((line) => line !== ""),
    help: [
      probe
        ? probeHelp(probe, { failure: output, ...commands })
        : `${commands.logs}, for the whole log`,
    ],
  });
}
