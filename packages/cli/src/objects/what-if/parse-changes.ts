/** Parses the changes of a prediction: `4cpu,16Gi,zone=a` and `deployment/web=10`. Pure. */
import type { NewNode } from "@sagong/insight/fork";
import { CommandError } from "../session/errors.js";

/** Throws `CommandError`. `index` is the number of the added node, from 1. */
export function parseNewNode(text: string, index: number): NewNode {
  const allocatable: Record<string, string> = {};
  const labels: Record<string, string> = {};
  for (const part of text.split(",")) {
    const cpu = /^(\d+(?:\.\d+)?|\d+m)cpus?$/.exec(part)?.[1];
    const label = /^([^=]+)=(.*)$/.exec(part);
    if (cpu !== undefined) allocatable["cpu"] = cpu;
    else if (/^\d+(?:\.\d+)?(?:[KMGT]i?|k)?$/.test(part)) allocatable["memory"] = part;
    else if (label) labels[label[1] ?? ""] = label[2] ?? "";
    else fail(text);
  }
  if (allocatable["cpu"] === undefined || allocatable["memory"] === undefined) fail(text);
  return { name: `new-node-${index}`, allocatable, labels };
}

function fail(text: string): never {
  throw new CommandError(
    `--add-node is "${text}", expected CPUs, memory and optional labels, such as 4cpu,16Gi,zone=a`,
  );
}

export interface ScaledTarget {
  /** For example `deployment/web`. */
  readonly target: string;
  readonly replicas: number;
}

/** Throws `CommandError`. */
export function parseScale(text: string): ScaledTarget {
  const [, target = "", count = ""] = /^([^/=]+\/[^/=]+)=(\d+)$/.exec(text) ?? [];
  if (target !== "") return { target, replicas: Number(count) };
  throw new CommandError(
    `--scale is "${text}", expected TYPE/NAME=REPLICAS, such as deployment/web=10`,
  );
}
