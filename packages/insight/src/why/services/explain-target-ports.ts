/** Checks whether pods listen on the ports to which a Service sends connections. Pure. */
import type { Stored } from "@sagong/api";
import { PLACEHOLDER_PORT } from "@sagong/api/extensions";
import type { ContainerPort, Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import { portsOf } from "@sagong/api/types";
import { hostAndPort } from "@sagong/base";
import { type Answer, formatList, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import type { Listener } from "../questions.ts";
import { onePerOwner } from "./service-pods.ts";
import { judgeSuspicion } from "../logs/recent-errors.ts";
import { clientErrors } from "./client-errors.ts";
import { transientFor } from "../unobserved-change.ts";

/** Maximum number of pods that are checked. The pods of a service are usually similar. */
const ASKED = 3;
/** The time that a program may need to open its ports. */
const OPENING_MS = 60_000;
const ALL: readonly string[] = ["0.0.0.0", "::"];

/** Undefined if there is a listener on every port, or if nothing speaks against that. */
export function explainTargetPorts(
  facts: Facts,
  used: UsedPorts,
  ready: readonly Stored<Pod>[],
): Answer | undefined {
  if (used.ports.every(isPlaceholder)) return undefined;
  // A selector may also match the pods of another workload, so each workload is asked.
  const pods = facts.isSurvey
    ? onePerOwner(ready)
    : [...new Set([...onePerOwner(ready), ...ready])];
  // Requests the data for all pods before checking the first, so that the reads run in parallel.
  const asked = pods.slice(0, ASKED).map((pod) => ({ pod, listeners: listenersOf(facts, pod) }));
  for (const { pod, listeners } of asked) {
    const found = listeners && explainPod(used, pod, listeners);
    if (found)
      return listeners.some(({ isPresumed }) => !isPresumed)
        ? found
        : whileStarting(facts, pod, found);
  }
  const [guess] = asked.flatMap(({ pod, listeners }) =>
    listeners ? [] : (guessFromDeclaredPorts(used, pod) ?? []),
  );
  if (!guess || facts.isPrediction || !facts.isSurvey) return guess;
  const { isGuess: _isGuess, ...suspicion } = guess;
  return judgeSuspicion(facts, suspicion, clientErrors(facts, used.service, used.ports));
}

function isPlaceholder({ name, port }: ServicePort): boolean {
  return name === PLACEHOLDER_PORT.name && port === PLACEHOLDER_PORT.number;
}

/** A pod without a readiness probe is ready before its program has opened any port. */
function whileStarting(facts: Facts, { status }: Pod, answer: Answer): Answer {
  const since = status?.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime;
  return { ...answer, ...transientFor(facts, since, OPENING_MS) };
}

export interface UsedPorts {
  readonly service: Stored<Service>;
  readonly ports: readonly ServicePort[];
}

/** Undefined if the pod's node does not report them. */
export function listenersOf(facts: Facts, pod: Stored<Pod>): readonly Listener[] | undefined {
  const { namespace = "", name } = pod.metadata;
  return facts.listeners({ node: pod.spec?.nodeName ?? "", namespace, pod: name });
}

export function declaredPorts({ spec }: Pod): readonly ContainerPort[] {
  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  return containers.flatMap(({ ports = [] }) => ports);
}

/** Explains a pod that declares ports, but none that the service uses. It may still listen there. */
function guessFromDeclaredPorts(
  { service, ports }: UsedPorts,
  pod: Stored<Pod>,
): Answer | undefined {
  const declared = declaredPorts(pod);
  const targets = portsOf({ ...service, spec: { ports: [...ports] } }, pod);
  const isDeclared = targets.some(({ port, protocol }) =>
    declared.some((one) => one.containerPort === port && (one.protocol ?? "TCP") === protocol),
  );
  const [[port], [target]] = [ports, targets];
  if (isDeclared || declared.length === 0 || !port || !target || service.spec?.clusterIP === "None")
    return undefined;
  const known = formatList(
    declared.map(({ containerPort, protocol = "TCP" }) => `${containerPort}/${protocol}`),
  );
  const text = `sends port ${port.port} to port ${target.port}/${target.protocol} of ${nameOf("pod", pod)}, which declares only ${known}`;
  return problemAnswer(nameOf("service", service), text, {
    field: `spec.ports[${service.spec?.ports?.indexOf(port)}].targetPort`,
    backend: nameOf("pod", pod),
    help: [
      `use a declared port as targetPort; or, if the program listens on ${target.port}, declare that port`,
    ],
    isGuess: true,
  });
}

function explainPod(
  { service, ports }: UsedPorts,
  pod: Stored<Pod>,
  listeners: readonly Listener[],
): Answer | undefined {
  const ips = [pod.status?.podIP, ...(pod.status?.podIPs ?? []).map(({ ip }) => ip)];
  const isReached = ({ address }: Listener): boolean =>
    ALL.includes(address) || ips.includes(address);
  for (const [index, port] of (service.spec?.ports ?? []).entries()) {
    if (!ports.includes(port)) continue;
    const { protocol = "TCP" } = port;
    const [target] = portsOf({ ...service, spec: { ports: [port] } }, pod);
    const same = listeners.filter((one) => one.protocol === protocol);
    const isTold = protocol === "TCP" || protocol === "UDP"; // Operating systems do not list SCTP listeners.
    if (!target?.port || !isTold) continue;
    if (same.some((one) => one.port === target.port && isReached(one))) continue;
    const own = same.filter(({ isPresumed }) => !isPresumed);
    const reached = distinct(own.filter(isReached).map((one) => String(one.port)));
    const closed = distinct(own.filter((one) => !isReached(one)).map(listenerAddressText));
    const instead = [...reached, ...closed];
    const what =
      instead.length === 0 ? "it listens on no port" : `it listens on ${formatList(instead)}`;
    return problemAnswer(
      nameOf("service", service),
      `sends port ${port.port} to port ${target.port} of ${nameOf("pod", pod)}, where no program listens: ${what}`,
      {
        field: `spec.ports[${index}].targetPort`,
        backend: nameOf("pod", pod),
        help: [
          ...(reached.length === 1 ? [`set targetPort: ${reached[0]}`] : []),
          `run a program in the pod that listens on $POD_IP:${target.port}`,
        ],
      },
    );
  }
  return undefined;
}

function listenerAddressText({ address, port }: Listener): string {
  return hostAndPort(address, port);
}

function distinct(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
