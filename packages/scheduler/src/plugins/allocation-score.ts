/**
 * Scores the utilization that a node would have with the pod (NodeResourcesFitArgs'
 * scoringStrategy). There are three strategies: spread pods, pack them, or use a custom curve.
 * Pure.
 */
import { type CandidateNode, MAX_SCORE } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";

export interface WeightedResource {
  readonly name: string;
  readonly weight: number;
}

/** A point of the curve. Values between two points are interpolated linearly. */
export interface ShapePoint {
  /** Utilization in percent. */
  readonly utilization: number;
  /** Score from 0 to 10. */
  readonly score: number;
}

export interface ScoringStrategy {
  readonly type: "LeastAllocated" | "MostAllocated" | "RequestedToCapacityRatio";
  readonly resources: readonly WeightedResource[];
  /** Curve for RequestedToCapacityRatio, sorted by utilization. */
  readonly shape: readonly ShapePoint[];
}

/** Scores a resource, given the `requested` amount and the total amount `all`. */
type Rate = (requested: number, all: number) => number;

function resourceScorerOf({ type, shape }: ScoringStrategy): Rate {
  switch (type) {
    case "LeastAllocated":
      return (requested, all) =>
        requested > all ? 0 : Math.floor(((all - requested) * MAX_SCORE) / all);
    case "MostAllocated":
      // The default amounts assumed for pods without requests can add up to more than the node has.
      return (requested, all) => Math.floor((Math.min(requested, all) * MAX_SCORE) / all);
    case "RequestedToCapacityRatio":
      return (requested, all) =>
        interpolateShape(shape, requested > all ? 100 : Math.floor((requested * 100) / all));
  }
}

/** The weighted average over the resources that the node has. */
export function allocationScore(
  { requests, nonZeroRequests }: PodInfo,
  strategy: ScoringStrategy,
): (node: CandidateNode) => number {
  const rate = resourceScorerOf(strategy);
  const isCurve = strategy.type === "RequestedToCapacityRatio";
  const resources = strategy.resources.flatMap(({ name, weight }) => {
    const isCounted = name === "cpu" || name === "memory";
    const asked = (isCounted ? nonZeroRequests : requests)[name] ?? 0;
    // Extended resources only count for pods that request them.
    return asked === 0 && isScalar(name) ? [] : [{ name, weight, isCounted, asked }];
  });
  return (node) => {
    let sum = 0;
    let weights = 0;
    for (const { name, weight, isCounted, asked } of resources) {
      const all = node.allocatable[name] ?? 0;
      if (all === 0) continue;
      const used = (isCounted ? node.nonZeroRequested : node.requested)[name] ?? 0;
      const score = rate(used + asked, all);
      if (isCurve && score === 0) continue;
      sum += score * weight;
      weights += weight;
    }
    if (weights === 0) return 0;
    return isCurve ? Math.round(sum / weights) : Math.floor(sum / weights);
  };
}

/** Whether the resource is an extended one or huge pages, which most pods do not use. */
export function isScalar(name: string): boolean {
  return name.includes("/") || name.startsWith("hugepages-");
}

/** Value of the curve, scaled from its maximum of 10 to `MAX_SCORE`. */
function interpolateShape(shape: readonly ShapePoint[], percent: number): number {
  const scale = MAX_SCORE / 10;
  const next = shape.findIndex(({ utilization }) => percent <= utilization);
  const [from, to] = [shape[next - 1], shape[next]];
  if (!to) return (shape.at(-1)?.score ?? 0) * scale;
  if (!from) return to.score * scale;
  const [rise, run] = [to.score - from.score, to.utilization - from.utilization];
  return from.score * scale + Math.trunc((rise * scale * (percent - from.utilization)) / run);
}
