/** Explains a service that selects the pods of workloads that do not serve its ports. Pure. */
import { type KubeObject, REPLICA_SETS, type Stored } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { portsOf } from "@sagong/api/types";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainTargetPorts, type UsedPorts } from "./explain-target-ports.ts";
import { onePerOwner, readyPods } from "./service-pods.ts";

/** Maximum number of workloads that are checked. */
const ASKED = 8;

/** Undefined if the ready pods belong to one workload, or if all have the same answer. */
export function explainWideSelector(
  facts: Facts,
  used: UsedPorts,
  ready: readonly Stored<Pod>[],
): Answer | undefined {
  const { service, ports } = used;
  const samples = onePerOwner(ready);
  if (samples.length < 2) return undefined;
  const workloads = [
    ...Map.groupBy(
      samples,
      (pod) => workloadOf(facts, pod) ?? JSON.stringify(pod.metadata.labels),
    ).values(),
  ]
    .flatMap(([pod]) => pod ?? [])
    // A pod that lacks a named target port gets no connections.
    .filter((pod) => portsOf({ ...service, spec: { ports: [...ports] } }, pod).length > 0);
  if (workloads.length < 2) return undefined;
  const checked = workloads.slice(0, ASKED).map((pod) => ({
    name: workloadOf(facts, pod) ?? nameOf("pod", pod),
    fault: explainTargetPorts(facts, used, [pod]),
  }));
  const unfit = checked.filter(({ fault }) => fault && !fault.isWell && !fault.isTransient);
  const fit = checked.filter(({ fault }) => !fault);
  const first = unfit[0]?.fault;
  if (!first) return undefined;
  const namesOf = (some: typeof checked): string => formatList(some.map(({ name }) => name));
  if (fit.length === 0) {
    // The port of one workload is no advice: it would send all traffic there, perhaps to a database.
    const isUnanimous = checked.every(({ fault }) => fault?.help?.[0] === first.help?.[0]);
    const help = [`select only one of ${namesOf(checked)}, and use the port of that workload`];
    return isUnanimous ? undefined : { ...first, help };
  }
  const numbers = formatList(ports.map(({ port }) => String(port)));
  return problemAnswer(
    nameOf("service", service),
    `selects the pods of several workloads, and only some answer at its port ${numbers}: those of ${namesOf(fit)} do, those of ${namesOf(unfit)} do not`,
    {
      field: "spec.selector",
      help: [`use a selector that does not match the pods of ${namesOf(unfit)}`],
      ...(unfit.every(({ fault }) => fault?.isGuess) && { isGuess: true }),
    },
  );
}

/** Whether a service's problem is this one. A selector that finds ready pods can only be too wide. */
export function answersPartly(facts: Facts, service: Service, { field }: Answer): boolean {
  return field === "spec.selector" && readyPods(facts, service).length > 0;
}

/** Undefined for a pod without a controller. */
function workloadOf(facts: Facts, pod: Stored<Pod>): string | undefined {
  const controllerOf = ({ metadata }: KubeObject) =>
    metadata.ownerReferences?.find(({ controller }) => controller);
  const owner = controllerOf(pod);
  const { namespace } = pod.metadata;
  const set =
    owner?.kind === "ReplicaSet"
      ? facts.get(REPLICA_SETS, { namespace, name: owner.name })
      : undefined;
  const top = (set && controllerOf(set)) ?? owner;
  return top && `${top.kind.toLowerCase()}/${top.name}`;
}
