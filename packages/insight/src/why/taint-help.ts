/**
 * Solutions if a taint excludes pods from a node. Taints are set on purpose, and removing one
 * allows all pods on the node. Pure.
 */
import type { Taint } from "@sagong/api/gen/core-v1";

/**
 * Taints set by controllers. The controllers remove these taints when the node is ready or gone.
 */
const OF_PROGRAMS =
  /not-?ready|uninitialized|unreachable|startup|out-of-service|disrupt|ToBeDeleted|DeletionCandidate/i;

/** Formats a taint: `x=y:NoSchedule`. */
export function taintText({ key, value, effect }: Taint): string {
  return `${key}${value ? `=${value}` : ""}:${effect}`;
}

/** `place`: the object that needs the toleration, for example `the pod`. */
export function taintHelp(taint: Taint, node: string, place: string): string {
  const { key, effect } = taint;
  if (OF_PROGRAMS.test(key)) {
    return `wait until the program behind ${key.replace(/\/.*$/, "")} removes the taint of ${node}`;
  }
  return `add a toleration of ${taintText(taint)} in ${place} if it belongs there; if ${node} is for all pods: kubectl taint nodes ${node} ${key}:${effect}-`;
}

export function uncordonHelp(node: string): string {
  return `when the work on ${node} is done: kubectl uncordon ${node}`;
}
