/**
 * The benchmark `npm run bench -- rollout`: a rolling update of many pods with the real control plane
 * and simulated nodes, without faults. Virtual time shows where components wait, and CPU time shows
 * the cost.
 */
import { DEPLOYMENTS, POD_DISRUPTION_BUDGETS, SERVICES } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Service } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { describeUnfinishedRollout } from "./describe-unfinished-rollout.ts";
import { RolloutCluster } from "./rollout-cluster.ts";
import type { Workload } from "./workload.ts";
import { labelledTemplate, NAMESPACE, templateOf } from "./workloads/pod-template.ts";
import { create, patch } from "./workloads/user-actions.ts";

const NAME = "web";
/** Time until a pod is ready. */
const READY_MS = 5_000;
/** The share of pods that change at the same time: surge and unavailable pods together. */
const WAVE_SHARE = 0.5;
/** A node has room for 80 pods of this size. The surge needs part of that room. */
const PODS_A_NODE = 50;
const LIMIT_MS = 3_600_000;
const LOOK_MS = 50;

export interface RolloutBench {
  /**
   * Lower bound for the duration, if the control plane took no time: the number of waves times the
   * time until a pod is ready.
   */
  readonly boundMs: number;
  /** Starts the update. Resolves with its virtual duration when all pods have the new template and are ready. */
  update(): Promise<number>;
  /** Number of changes of the store so far. */
  readonly changes: () => number;
  end(): void;
}

/** Resolves when all pods of the first template are ready. */
export async function openRolloutBench(pods: number): Promise<RolloutBench> {
  const world = new SimulatedWorld(1);
  const workload = idleWorkload(pods);
  const size = { servers: 1, managers: 1, schedulers: 1, nodes: Math.ceil(pods / PODS_A_NODE) + 1 };
  const times = { storeDelayMs: 0, watchDelayMs: 0, safetyMs: 0 };
  const { begin } = workload.plan(world.chance("bench"), { ...size, ...times });
  const plan = { ...size, ...times, begin, steps: [], settle: [] };
  const cluster = new RolloutCluster(world, plan, workload);
  const runUntilSettled = async (): Promise<void> => {
    const untilMs = world.nowMs + LIMIT_MS;
    // Not checked after each change, because the check reads all pods.
    while (cluster.describeMissing() !== undefined && world.nowMs < untilMs) {
      await world.runUntil(world.nowMs + LOOK_MS);
    }
    const [violation] = cluster.violationLog.violations;
    const wrong = violation?.text ?? cluster.describeMissing();
    if (wrong !== undefined) throw new Error(`Cannot measure the rollout: ${wrong}`);
  };
  await runUntilSettled();
  return {
    boundMs: READY_MS / WAVE_SHARE,
    changes: () => cluster.changes,
    update: async () => {
      const startMs = world.nowMs;
      const template = templateOf({ version: 2, readyMs: READY_MS });
      cluster.take({ atMs: startMs, ...patch("template", [DEPLOYMENTS, NAME], { template }) });
      await runUntilSettled();
      return world.nowMs - startMs;
    },
    end: () => cluster.end(),
  };
}

/**
 * A deployment with the usual service and disruption budget, so that those controllers have work
 * too.
 */
function idleWorkload(replicas: number): Workload {
  const metadata = { namespace: NAMESPACE, name: NAME };
  const service: Service = { metadata, spec: { selector: { app: NAME }, ports: [{ port: 80 }] } };
  const budget: PodDisruptionBudget = {
    metadata,
    spec: { selector: { matchLabels: { app: NAME } }, maxUnavailable: "25%" },
  };
  const deployment: Deployment = {
    metadata,
    spec: {
      replicas,
      strategy: {
        type: "RollingUpdate",
        rollingUpdate: { maxSurge: "25%", maxUnavailable: "25%" },
      },
      selector: { matchLabels: { app: NAME } },
      template: labelledTemplate(NAME, { version: 1, readyMs: 500 }),
    },
  };
  return {
    name: "bench",
    resources: [],
    plan: () => ({
      begin: [
        create(SERVICES, service),
        create(POD_DISRUPTION_BUDGETS, budget),
        create(DEPLOYMENTS, deployment),
      ],
      steps: [],
      settle: [],
    }),
    // Without the normal checkers, which read all pods for each change.
    check: ({ store }) => ({
      onChange: () => {},
      describeMissing: () => describeUnfinishedRollout(store),
    }),
  };
}
