/** Pods of simulated workloads. Their annotations control the simulated nodes. */
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";

export const NAMESPACE = "default";

export interface SimulatedPodBehavior {
  /** Different values make different templates. */
  readonly version: number;
  readonly readyMs?: number;
  /** Number of crashes before the pod stays up. With -1 it never becomes ready. */
  readonly crashes?: number;
  /** Time after which the pod ends by itself. */
  readonly runMs?: number;
  /** Percentage of these exits that are failures. */
  readonly failPercent?: number;
}

export const READY_MS_ANNOTATION = "simulation/ready-ms";
export const CRASHES_ANNOTATION = "simulation/crashes";
export const RUN_MS_ANNOTATION = "simulation/run-ms";
export const FAIL_PERCENT_ANNOTATION = "simulation/fail-percent";

const GRACE_SECONDS = 5;

/** Creates a template. Used as a merge patch over another template, it does not change the labels. */
export function templateOf(pod: SimulatedPodBehavior): PodTemplateSpec {
  const { version, readyMs = 300, crashes = 0, runMs, failPercent = 0 } = pod;
  const end = {
    [RUN_MS_ANNOTATION]: `${runMs}`,
    [FAIL_PERCENT_ANNOTATION]: `${failPercent}`,
  };
  return {
    metadata: {
      annotations: {
        [READY_MS_ANNOTATION]: `${readyMs}`,
        [CRASHES_ANNOTATION]: `${crashes}`,
        ...(runMs === undefined ? {} : end),
      },
    },
    spec: {
      terminationGracePeriodSeconds: GRACE_SECONDS,
      containers: [
        { name: "main", image: `app:${version}`, resources: { requests: { cpu: "50m" } } },
      ],
    },
  };
}

/** Like `templateOf`, for an object that selects its pods by the label `app`. */
export function labelledTemplate(name: string, pod: SimulatedPodBehavior): PodTemplateSpec {
  const template = templateOf(pod);
  return { ...template, metadata: { ...template.metadata, labels: { app: name } } };
}
