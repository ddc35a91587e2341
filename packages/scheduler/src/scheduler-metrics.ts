/** The metrics of kube-scheduler (pkg/scheduler/metrics). */
import { exponentialBuckets, type MetricsRegistry } from "@sagong/base";
import type { SchedulingQueue } from "./queue/scheduling-queue.ts";

export type AttemptResult = "scheduled" | "unschedulable" | "error";

/** Maps kube-scheduler's queue names to our sub-queues. */
const PLACES = {
  active: ["active"],
  backoff: ["backoff", "failed"],
  unschedulable: ["unschedulable"],
  gated: ["gated"],
} as const;

/** Histogram buckets from 1 ms to 16 s. */
const BUCKETS = exponentialBuckets(0.001, 2, 15);

/** Histogram buckets from 10 ms to 87 min. */
const POD_BUCKETS = exponentialBuckets(0.01, 2, 20);

/** Higher numbers of attempts share one label value, as in kube-scheduler. */
const ATTEMPTS_MAX = 15;
const ATTEMPTS = {
  name: "scheduler_schedule_attempts_total",
  help: "Number of attempts to schedule pods, by the result. 'unschedulable' means a pod could not be scheduled, while 'error' means an internal scheduler problem.",
};
const ATTEMPT_SECONDS = {
  name: "scheduler_scheduling_attempt_duration_seconds",
  help: "Scheduling attempt latency in seconds (scheduling algorithm + binding)",
  buckets: BUCKETS,
};
const POD_SECONDS = {
  name: "scheduler_pod_scheduling_sli_duration_seconds",
  help: "E2e latency for a pod being scheduled, from the time the pod enters the scheduling queue and might involve multiple scheduling attempts.",
  buckets: POD_BUCKETS,
};

export interface SchedulingAttempt {
  readonly result: AttemptResult;
  readonly profile: string;
  /** Duration of node selection and binding. */
  readonly seconds: number;
  /** The pod's number of attempts and its time in the queue. Only set if the pod now has a node. */
  readonly pod?: { readonly attempts: number; readonly seconds: number } | undefined;
}

export interface SchedulerMetrics {
  recordAttempt(attempt: SchedulingAttempt): void;
  /** Records the time of the search for a node. */
  recordSearch(seconds: number): void;
}

/** Registers the metrics. */
export function schedulerMetrics(
  registry: MetricsRegistry,
  queue: SchedulingQueue,
): SchedulerMetrics {
  const pending = {
    name: "scheduler_pending_pods",
    help: "Number of pending pods, by the queue type. 'active' means number of pods in activeQ; 'backoff' means number of pods in backoffQ; 'unschedulable' means number of pods in unschedulablePods that the scheduler attempted to schedule and failed; 'gated' is the number of unschedulable pods that the scheduler never attempted to schedule because they are gated.",
    kind: "gauge",
  } as const;
  for (const [name, places] of Object.entries(PLACES)) {
    const count = (): number => places.reduce((sum, place) => sum + queue.countOf(place), 0);
    registry.read(pending, count, { queue: name });
  }
  const search = registry.histogram({
    name: "scheduler_scheduling_algorithm_duration_seconds",
    help: "Scheduling algorithm latency in seconds",
    buckets: BUCKETS,
  });
  return {
    recordSearch: (seconds) => search.observe(seconds),
    recordAttempt: ({ result, profile, seconds, pod }) => {
      const labels = { profile, result };
      registry.counter(ATTEMPTS, labels).increment();
      registry.histogram(ATTEMPT_SECONDS, labels).observe(seconds);
      if (!pod) return;
      const attempts = pod.attempts < ATTEMPTS_MAX ? String(pod.attempts) : `${ATTEMPTS_MAX}+`;
      registry.histogram(POD_SECONDS, { attempts }).observe(pod.seconds);
    },
  };
}
