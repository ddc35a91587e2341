/**
 * Deployments that get new templates, are rolled back, scaled or paused, and change their strategy.
 * Some templates never work, and changes may overlap. The guarantees are in `rollout-checker.ts`.
 */
import { DEPLOYMENTS } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import { RolloutChecker } from "../rollout-checker.ts";
import type { UserAction, UserStep, Workload, WorkloadPlan } from "../workload.ts";
import {
  labelledTemplate,
  NAMESPACE,
  type SimulatedPodBehavior,
  templateOf,
} from "./pod-template.ts";

/** Time for the cluster to start before the first rollout. */
const FIRST_CHANGE_MS = 4_000;
const HISTORY_LIMIT = 2;
const FIRST_TEMPLATE: SimulatedPodBehavior = { version: 1, readyMs: 500 };
const LAST_TEMPLATE: SimulatedPodBehavior = { version: 1_000, readyMs: 300 };

/** `Recreate`, or the limits of a rolling update. */
type Strategy =
  | "Recreate"
  | { readonly maxSurge: number | string; readonly maxUnavailable: number | string };

export const DEPLOYMENT: Workload = {
  name: "deployment",
  resources: ["replicasets", "deployments"],
  plan: planDeployments,
  check: ({ world, store, violationLog }) =>
    Object.assign(new RolloutChecker(world, violationLog), {
      describeMissing: () => describeUnfinishedRollout(store),
    }),
};

function planDeployments(
  random: Random,
  { safetyMs }: { readonly safetyMs: number },
): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const deployments = Array.from({ length: below(4) === 0 ? 2 : 1 }, (_, i) =>
    deploymentOf(`app-${i}`, {
      replicas: 1 + below(10),
      strategy: strategyOf(planStrategy(random)),
      minReadySeconds: below(3) === 0 ? 1 + below(4) : 0,
    }),
  );
  const names = deployments.map(({ metadata }) => metadata.name ?? "");
  return {
    begin: deployments.map((object) => ({
      kind: "create",
      request: { verb: "create", resource: DEPLOYMENTS, object },
    })),
    steps: names.flatMap((name) => planChanges(random, name, safetyMs)),
    settle: names.map((name) =>
      patch("settle", name, { paused: false, template: templateOf(LAST_TEMPLATE) }),
    ),
  };
}

/**
 * Picks limits as numbers or percentages. Some percentages need rounding. The API refuses two zero
 * limits.
 */
function planStrategy(random: Random): Strategy {
  const below = (limit: number): number => randomBelow(random, limit);
  if (below(10) === 0) return "Recreate";
  const amount = (): number | string => (below(2) === 0 ? below(4) : `${below(60)}%`);
  const maxSurge = amount();
  const maxUnavailable = amount();
  const isZero = (one: number | string): boolean => one === 0 || one === "0%";
  if (isZero(maxSurge) && isZero(maxUnavailable)) return { maxSurge: 1, maxUnavailable };
  return { maxSurge, maxUnavailable };
}

function planChanges(random: Random, name: string, safetyMs: number): UserStep[] {
  const below = (limit: number): number => randomBelow(random, limit);
  const templates: SimulatedPodBehavior[] = [FIRST_TEMPLATE];
  const newTemplate = (): SimulatedPodBehavior => {
    const version = templates.length + 1;
    const kind = below(8);
    const crashes = kind === 0 ? -1 : kind === 1 ? 1 + below(2) : 0;
    const template = { version, readyMs: 200 + below(4_000), crashes };
    templates.push(template);
    return template;
  };
  const roll = (template: SimulatedPodBehavior): UserAction =>
    patch("template", name, { template: templateOf(template) });
  const change = (): UserAction => {
    const kind = below(16);
    if (kind < 6) return roll(newTemplate());
    // Roll back to an earlier template.
    if (kind < 8) return roll(templates[below(templates.length)] ?? newTemplate());
    if (kind < 11) return patch("scale", name, { replicas: below(13) });
    if (kind < 12) return patch("strategy", name, { strategy: strategyOf(planStrategy(random)) });
    if (kind < 14) return patch("pause", name, { paused: below(3) > 0 });
    if (kind < 15) return { kind: "meddle", request: { verb: "meddle", name } };
    return { kind: "delete-pod", request: { verb: "delete-pod" } };
  };
  // Some changes come in quick succession, so that they interrupt the previous rollout.
  let atMs = FIRST_CHANGE_MS + below(3_000);
  const steps: UserStep[] = [];
  while (atMs < safetyMs) {
    steps.push({ atMs, ...change() });
    atMs += below(3) === 0 ? 100 + below(1_500) : 2_000 + below(20_000);
  }
  return steps;
}

function patch(kind: string, name: string, spec: object): UserAction {
  return { kind, request: { verb: "patch", resource: DEPLOYMENTS, name, patch: { spec } } };
}

function deploymentOf(
  name: string,
  spec: Pick<NonNullable<Deployment["spec"]>, "replicas" | "strategy" | "minReadySeconds">,
): Deployment {
  return {
    metadata: { namespace: NAMESPACE, name },
    spec: {
      ...spec,
      progressDeadlineSeconds: 60,
      revisionHistoryLimit: HISTORY_LIMIT,
      selector: { matchLabels: { app: name } },
      template: labelledTemplate(name, FIRST_TEMPLATE),
    },
  };
}

function strategyOf(strategy: Strategy) {
  // A merge patch must remove the fields of the other type.
  if (strategy === "Recreate")
    return { type: "Recreate", rollingUpdate: null } as unknown as object;
  return { type: "RollingUpdate", rollingUpdate: strategy };
}
