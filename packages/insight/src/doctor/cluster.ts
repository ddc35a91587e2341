/** Judges a cluster and the pod checks of its nodes. Pure. */
import { join } from "node:path";
import type { PodCheckResult } from "@sagong/api/extensions";
import { quoteIfNeeded } from "@sagong/base";
import {
  commandFor,
  type Finding,
  okFinding,
  problemFinding,
  skippedFinding,
  warningFinding,
  withSudoIfNeeded,
} from "./finding.ts";
import type { DoctorTarget } from "./machine-facts.ts";

export interface NodeCheck {
  readonly node: string;
  /** Whether the node runs on this machine. */
  readonly isOwn: boolean;
  readonly result?: PodCheckResult;
  /** The reason why there is no result. */
  readonly error?: string;
}

export type ClusterFacts =
  | { readonly error: string }
  | {
      readonly states: readonly {
        readonly kind: "component" | "node";
        readonly name: string;
        readonly fault: string | undefined;
      }[];
      readonly checks: readonly NodeCheck[];
      /** Number of ready nodes that were not checked, because of the limit on pod checks. */
      readonly unchecked: number;
    };

/** Explains why the folder has no cluster to query. Undefined if it has one. */
export function diagnoseFolder(target: DoctorTarget): Finding | undefined {
  const { dataDir, unreadable, process, exists } = target;
  if (unreadable?.isForbidden)
    return skippedFinding(
      "cluster",
      `This user may not read ${dataDir}`,
      `sudo ${commandFor(target, "doctor")}`,
    );
  if (unreadable)
    return problemFinding(
      "cluster",
      unreadable.error,
      "sagong start --data-dir NEW-FOLDER --restore-from BACKUP",
    );
  if (!process) return skippedFinding("cluster", `No cluster runs in ${dataDir}`);
  if (!exists)
    return skippedFinding(
      "cluster",
      `${dataDir} belongs to a node. To check its pods, run the doctor on a machine of the control plane`,
    );
  if (process.isReady && !process.isStopping) return undefined;
  const does = process.isStopping ? "stopping" : "still starting";
  return warningFinding(
    "cluster",
    `Process ${process.pid} is ${does} the cluster in ${dataDir}`,
    logsCommand(target),
  );
}

export function diagnoseCluster(facts: ClusterFacts, target: DoctorTarget): readonly Finding[] {
  if ("error" in facts)
    return [
      problemFinding(
        "cluster",
        `The API server does not answer: ${facts.error}`,
        logsCommand(target),
      ),
    ];
  const why = `sagong why --kubeconfig ${quoteIfNeeded(join(target.dataDir, "kubeconfig"))}`;
  const faults = facts.states.flatMap(({ kind, name, fault }) =>
    fault === undefined
      ? []
      : problemFinding("cluster", `The ${kind} ${name} is not ready: ${fault}`, why),
  );
  const { length } = facts.states.filter(({ kind }) => kind === "node");
  const ready = okFinding(
    "cluster",
    `The control plane and ${length === 1 ? "its node" : `${length} nodes`} are ready`,
  );
  const more =
    facts.unchecked > 0
      ? [skippedFinding("pods", `${facts.unchecked} more nodes were not checked`)]
      : [];
  return [...(faults.length === 0 ? [ready] : faults), ...more];
}

/**
 * `fix` is a command taken from another finding on the node's machine, if such a finding applies.
 */
export function diagnosePodCheck(
  { node, isOwn, result, error }: NodeCheck,
  { isRoot, fix: found }: { readonly isRoot: boolean; readonly fix: string | undefined },
): readonly Finding[] {
  if (!result) return [skippedFinding("pods", `${node} has not run the pod check: ${error}`)];
  const [cause] = result.causes;
  const here = isOwn ? found : `ssh ${quoteIfNeeded(node)} sagong doctor`;
  return result.steps.map(({ name, outcome, message }) => {
    const text = `${node}: ${message}`;
    if (outcome !== "failed")
      return (outcome === "passed" ? okFinding : skippedFinding)("pods", text);
    if (!isOwn && cause)
      return problemFinding(
        "pods",
        `${text}. ${cause.cause}. Run the fix there as root`,
        cause.fix,
      );
    if (here !== undefined) return problemFinding("pods", text, here);
    const look = name === "container" ? "dmesg | tail -n 20" : "nft list ruleset";
    return problemFinding(
      "pods",
      `${text}. No cause was found; the command may show one`,
      withSudoIfNeeded(look, { isRoot }),
    );
  });
}

function logsCommand({ dataDir }: DoctorTarget): string {
  return `tail -n 20 ${quoteIfNeeded(join(dataDir, "log"))}/*.log`;
}
