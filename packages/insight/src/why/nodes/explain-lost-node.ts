/**
 * Explains a node that no longer reports. Says when the reports stopped, what happens to its pods,
 * and what to do. Pure.
 */
import { SSH_DESTINATION } from "@sagong/addons/annotations";
import { LEASES, matchesTaint, PODS, type Stored } from "@sagong/api";
import { HEARTBEAT_TIMEOUT } from "@sagong/api/extensions";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { ageOf, humanDuration, removeNodeCommand } from "@sagong/api/meta";
import { hasEnded } from "@sagong/api/types";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";

/** Namespace of the leases that kubelets renew every few seconds. */
const LEASE_NAMESPACE = "kube-node-lease";
const UNREACHABLE = "node.kubernetes.io/unreachable";

/** `reportedAt`: time of the last change of the node's Ready condition. */
export function explainLostNode(
  facts: Facts,
  node: Stored<Node>,
  reportedAt: string | undefined,
): Answer {
  const { name } = node.metadata;
  const lease = facts.get(LEASES, { namespace: LEASE_NAMESPACE, name });
  const renewed = lease?.spec?.renewTime;
  const silence =
    renewed === undefined
      ? `over ${ageOf(reportedAt, facts.nowMs)}`
      : `${ageOf(renewed, facts.nowMs)}, since ${renewed.replace(/\.\d+Z$/, "Z")}`;
  const text = `is not ready: its kubelet has not reported its status for ${silence}${podsText(facts, node)}`;
  return problemAnswer(nameOf("node", node), text, {
    field: "status.conditions[type=Ready]",
    help: [
      isDeployedServer(node) ? replaceHelp(name) : startHelp(node),
      `if the machine is gone for good: ${removeNodeCommand(node)}`,
    ],
  });
}

/** `sagong deploy` sets the timeout as soon as a project has two servers. Users may set it, too. */
function isDeployedServer({ metadata }: Node): boolean {
  return [HEARTBEAT_TIMEOUT, SSH_DESTINATION].every(
    (key) => metadata.annotations?.[key] !== undefined,
  );
}

/** One line has both cases, because `sagong status` shows only the first advice. */
function replaceHelp(name: string): string {
  return `check that ${name} runs and has a network; if it is lost or reinstalled: sagong deploy --replace ${name} USER@HOST`;
}

function podsText(facts: Facts, { metadata, spec }: Node): string {
  const taint = spec?.taints?.find(
    ({ key, effect }) => key === UNREACHABLE && effect === "NoExecute",
  );
  if (taint?.timeAdded === undefined) return "";
  const pods = facts
    .list(PODS, undefined, { fieldSelector: `spec.nodeName=${metadata.name}` })
    ?.filter((pod) => pod.spec?.nodeName === metadata.name);
  if (!pods) return "";
  if (pods.length === 0) return "; it has no pods";
  const waits = pods.filter(isMovable).map((pod) => {
    const toleration = pod.spec?.tolerations?.find((one) => matchesTaint(one, taint));
    return Number(toleration?.tolerationSeconds ?? 0) * 1_000;
  });
  const leftMs = Date.parse(taint.timeAdded) + Math.max(0, ...waits) - facts.nowMs;
  if (leftMs <= 0)
    return "; its pods have been replaced on other nodes, except those of stateful sets";
  const haveSomeLeft = pods.some((pod) => pod.metadata.deletionTimestamp !== undefined);
  return `; its ${haveSomeLeft ? "last " : ""}pods are replaced on other nodes in ${humanDuration(leftMs)}`;
}

function isMovable(pod: Pod): boolean {
  const { deletionTimestamp, ownerReferences = [] } = pod.metadata;
  const isStateful = ownerReferences.some(({ kind }) => kind === "StatefulSet");
  return deletionTimestamp === undefined && !hasEnded(pod) && !isStateful;
}

/** Advice to start the node's agent again. */
export function startHelp({ metadata: { name }, status }: Node): string {
  const isSagong = status?.nodeInfo?.kubeletVersion.includes("sagong") ?? false;
  return isSagong
    ? `check that the machine ${name} runs and has a network; on it, type "systemctl restart sagong", or start the command again that ran there: sagong start with all its --nodes, join or node`
    : `check that the machine ${name} runs and has a network; on it, type "systemctl restart kubelet"`;
}
