/** Explains why a pod cannot reach the services that it connects to. Pure. */
import { NAMESPACES, SERVICES, type Stored } from "@sagong/api";
import { ALL_PORTS } from "@sagong/api/extensions";
import type { Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import { similarNames } from "@sagong/base";
import { type Answer, formatList, nameOf, problemAnswer } from "../../answer.ts";
import { findDeletion } from "../../broken-reference.ts";
import type { Facts } from "../../facts.ts";
import { LOOKUP_FAILURE } from "../../logs/error-tally.ts";
import { judgeSuspicion, lastErrors } from "../../logs/recent-errors.ts";
import { nameHints } from "../../name-hints.ts";
import { asDoubt } from "../../remarks.ts";
import { explainBlockedClient, explainBlockedDns } from "../../services/blocked-connections.ts";
import { explainNoEndpoints, type PodsExplainer } from "../../services/explain-endpoints.ts";
import { answersPartly } from "../../services/explain-wide-selector.ts";
import { matchedPods, portsText } from "../../services/service-pods.ts";
import { subjectOf } from "../../subjects.ts";
import { isFromCompose, type PodTarget, secretTargetsOf, targetsOf } from "./pod-targets.ts";
import { explainDatabaseRefusal } from "./database-refusal.ts";
import { explainClosedEgress } from "./closed-egress.ts";

/** The failure of a pod, for which a service may be the reason. */
export interface PodFailure {
  readonly evidence: readonly string[];
  /** UIDs of the failing pods that have led to this one, and its own. */
  readonly chain: readonly string[];
  readonly explainPods: PodsExplainer;
}

const ABOUT_NETWORK =
  /connect|refused|reach|resolv|ENOTFOUND|EAI_AGAIN|ETIMEDOUT|timeout|timed out|lookup|no such host|unknown ?host|bad address|unavailable|database|waiting|probe failed/i;
const ABOUT_DNS = /resolv|ENOTFOUND|EAI_AGAIN|lookup|no such host|unknown ?host|bad address/i;
/** Programs work without the receivers of their traces and metrics. */
const TELEMETRY = /otel|otlp|trac(?:e|ing)|jaeger|zipkin|metric|statsd|collector|telemetry/i;

/** Faults of a ready pod's connections. A service without pods is that service's own problem. */
export function explainTargets(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const targets = targetsOf(facts, pod);
  const blocked = explainBlockedDns(facts, pod, targets.length > 0);
  return [
    ...(blocked.length > 0 ? blocked : explainClosedEgress(facts, pod)),
    ...targets
      .flatMap((target) => explainTarget(facts, pod, target) ?? [])
      .filter((one) => !one.isGuess),
  ];
}

/** Faults of a failing pod's connections. They are guesses if the log speaks of something else. */
export function explainFailingTargets(
  facts: Facts,
  pod: Stored<Pod>,
  failure: PodFailure,
): readonly Answer[] {
  const said = failure.evidence.join("\n");
  const words = hostWordsOf(said);
  const isLikely = said === "" || ABOUT_NETWORK.test(said);
  const named = [...targetsOf(facts, pod), ...(isLikely ? secretTargetsOf(facts, pod) : [])];
  const logged = ABOUT_NETWORK.test(said) ? targetsInLog(facts, pod, words) : [];
  const targets = [
    ...named,
    ...logged.filter(({ name }) => named.every((one) => one.name !== name)),
  ];
  // A failed probe says nothing about the names that the program needs.
  const needsProof = said.includes("probe failed") && !ABOUT_DNS.test(said);
  const answers = targets.flatMap((target) => {
    const answer = target.service
      ? (explainTarget(facts, pod, target) ??
        explainSilentService(facts, pod, { target, failure }) ??
        explainOwnResolver(facts, pod, target, failure))
      : explainUnknownName(facts, pod, target, needsProof);
    if (!answer) return [];
    const { isGuess, ...rest } = answer;
    const isNamed = words.has(target.name) || words.has(target.service?.spec?.clusterIP ?? " ");
    return isNamed || (isLikely && !isGuess) ? rest : { ...rest, isGuess: true };
  });
  return [
    ...explainBlockedDns(facts, pod, targets.length > 0 || ABOUT_DNS.test(said)),
    ...answers,
    ...explainDatabaseRefusal(targets, failure.evidence),
  ];
}

/** The services that a running pod's errors name, and that do not answer. */
export function explainLoggedTargets(
  facts: Facts,
  pod: Stored<Pod>,
  failure: PodFailure,
): readonly Answer[] {
  const said = failure.evidence.filter((line) => ABOUT_NETWORK.test(line));
  if (said.length === 0) return [];
  return targetsInLog(facts, pod, hostWordsOf(said.join("\n"))).flatMap(
    (target) => explainSilentService(facts, pod, { target, failure }) ?? [],
  );
}

/** The words of a text, and the first label of each. */
function hostWordsOf(text: string): ReadonlySet<string> {
  return new Set(text.split(/[^\w.-]+/).flatMap((one) => [one, one.split(".")[0] ?? ""]));
}

/** Services of the pod's namespace whose name or address is in its log. */
function targetsInLog(facts: Facts, pod: Pod, words: ReadonlySet<string>): readonly PodTarget[] {
  const { namespace = "" } = pod.metadata;
  return (facts.list(SERVICES, namespace) ?? [])
    .filter(({ metadata, spec }) => words.has(metadata.name) || words.has(spec?.clusterIP ?? " "))
    .map((service) => {
      const { name } = service.metadata;
      const address = { host: name, name, port: undefined, isQualified: false };
      return { ...address, namespace, service, field: "", variable: undefined };
    });
}

function targetProblem(
  pod: Stored<Pod>,
  { host, name, port, variable, field, isSecret }: PodTarget,
  fault: string,
  more: Partial<Answer>,
): Answer {
  const source = variable ?? (field === "" ? "as its log says" : "in its arguments");
  const address = isSecret
    ? `${name} (${source}, with a value from a secret)`
    : `${host}${port === undefined ? "" : `:${port}`} (${source})`;
  const text = `connects to ${address}, but ${fault}`;
  return problemAnswer(nameOf("pod", pod), text, { ...(field !== "" && { field }), ...more });
}

function explainTarget(facts: Facts, pod: Stored<Pod>, target: PodTarget): Answer | undefined {
  const { service, port } = target;
  if (!service) return explainUnknownName(facts, pod, target, true);
  const unresolved = explainMachineResolver(pod, target);
  if (unresolved) return unresolved;
  const ports = usedPorts(service, port);
  if (ports.length === 0 && port !== undefined && hasFixedPorts(service)) {
    const help = [`use one of its ports: ${portsText(service)}`];
    const lacked = target.isSecret ? "such port" : `port ${port}`;
    return targetProblem(pod, target, `service/${target.name} has no ${lacked}`, { help });
  }
  // A Compose file separates its networks on purpose.
  const cause = isFromCompose(pod)
    ? undefined
    : explainBlockedClient(facts, pod, { service, ports });
  return cause && targetProblem(pod, target, "a network policy prevents that", { causes: [cause] });
}

/** A machine's resolver may know the cluster's domain, but it has no search domains of pods. */
function explainMachineResolver(pod: Stored<Pod>, target: PodTarget): Answer | undefined {
  const { hostNetwork, dnsPolicy = "ClusterFirst", dnsConfig } = pod.spec ?? {};
  const usesMachine = dnsPolicy === "Default" || (hostNetwork && dnsPolicy === "ClusterFirst");
  const isShort = target.field !== "" && !target.isQualified;
  if (!usesMachine || !isShort || dnsConfig || isFromCompose(pod)) return undefined;
  const reason = dnsPolicy === "Default" ? "dnsPolicy: Default" : "hostNetwork";
  return targetProblem(
    pod,
    target,
    `with ${reason} it asks the machine's DNS, which knows no services`,
    {
      field: "spec.dnsPolicy",
      help: [`set dnsPolicy: ${hostNetwork ? "ClusterFirstWithHostNet" : "ClusterFirst"}`],
    },
  );
}

/** A pod's own name servers may know the services, so only a failed lookup speaks against them. */
function explainOwnResolver(
  facts: Facts,
  pod: Stored<Pod>,
  target: PodTarget,
  { evidence }: PodFailure,
): Answer | undefined {
  const { dnsPolicy, dnsConfig } = pod.spec ?? {};
  if (dnsPolicy !== "None") return undefined;
  const failed = [...evidence, ...lastErrors(facts, pod).map(({ line }) => line)].find(
    (line) =>
      LOOKUP_FAILURE.test(line) && (hostWordsOf(line).has(target.name) || /\.svc\b/.test(line)),
  );
  if (failed === undefined) return undefined;
  const servers = formatList(dnsConfig?.nameservers ?? []);
  return targetProblem(
    pod,
    target,
    `with dnsPolicy: None it asks only ${servers}, and lookups of services fail`,
    {
      evidence: evidence.includes(failed) ? [] : [failed],
      field: "spec.dnsPolicy",
      help: [
        "set dnsPolicy: ClusterFirst, or put the cluster's name server and search domains into dnsConfig",
      ],
    },
  );
}

function usedPorts({ spec }: Service, port: number | undefined): readonly ServicePort[] {
  return (spec?.ports ?? []).filter((one) => port === undefined || one.port === port);
}

/** Whether only the listed ports of a service work. */
export function hasFixedPorts({ metadata, spec }: Service): boolean {
  const isDirect = spec?.type === "ExternalName" || spec?.clusterIP === "None";
  return !isDirect && metadata.annotations?.[ALL_PORTS] !== "true";
}

/** With `needsProof`, a name that may be optional is a problem only if the log confirms it. */
function explainUnknownName(
  facts: Facts,
  pod: Stored<Pod>,
  target: PodTarget,
  needsProof: boolean,
): Answer {
  const { namespace, name } = target;
  const deletion = findDeletion(facts, SERVICES, { namespace, name });
  if (deletion) {
    const { text, ...undo } = deletion;
    return targetProblem(pod, target, `that is service/${name}, which ${text}`, undo);
  }
  // Compose files often name optional services, and other projects have the same names.
  const isCompose = isFromCompose(pod) && !target.isQualified;
  const hints = isCompose ? [] : serviceNameHints(facts, { namespace, name });
  const create = isCompose
    ? `add ${name} to the Compose file`
    : `create service/${name} in ${namespace}`;
  // A single word without a port may be something other than a host.
  const isAddress = target.port !== undefined || target.host.includes(".") || hints.length > 0;
  const answer = targetProblem(pod, target, `service/${name} does not exist in ${namespace}`, {
    missing: `service/${name}`,
    help:
      hints.length > 0
        ? hints
        : [...nameHints(facts, SERVICES, target), `correct the address, or ${create}`],
    causeKey: `${namespace} service/${name}`,
  });
  // The machine's DNS may know a short name, and a missing namespace may be an optional product's.
  const mayBeMeant =
    !target.isQualified || facts.find(NAMESPACES, { name: namespace }) === "absent";
  const isDoubtful = needsProof && mayBeMeant && hints.length === 0;
  const unproven = isAddress ? answer : { ...answer, isGuess: true };
  if (!isDoubtful || facts.isPrediction) return unproven;
  const errors = lastErrors(facts, pod).filter(
    ({ line }) =>
      (LOOKUP_FAILURE.test(line) || /connect|dial/i.test(line)) && hostWordsOf(line).has(name),
  );
  const mayBeHost = isAddress || errors.length > 0 || target.variable?.endsWith("_HOST");
  if (!mayBeHost) return unproven;
  const judged = judgeSuspicion(facts, answer, errors);
  return TELEMETRY.test(`${target.variable} ${name}`) ? asDoubt(judged) : judged;
}

/** Suggests services with a similar name, or with the same name in another namespace. */
export function serviceNameHints(
  facts: Facts,
  { namespace, name }: { readonly namespace: string; readonly name: string },
): readonly string[] {
  const names = (facts.list(SERVICES, namespace) ?? []).map(({ metadata }) => metadata.name);
  const similar = similarNames(name, names).map((one) => `did you mean service/${one}?`);
  if (similar.length > 0) return similar;
  const elsewhere = (facts.list(SERVICES) ?? [])
    .filter(({ metadata }) => metadata.name === name)
    .map(({ metadata }) => `${name}.${metadata.namespace}`);
  return elsewhere.length > 0
    ? [`the service is in another namespace: use ${formatList(elsewhere)}`]
    : [];
}

function explainSilentService(
  facts: Facts,
  pod: Stored<Pod>,
  { target, failure }: { readonly target: PodTarget; readonly failure: PodFailure },
): Answer | undefined {
  const { service, port } = target;
  if (!service) return undefined;
  // Pods may need each other, and a pod may name its own service.
  const isCircular = matchedPods(facts, service).some(({ metadata }) =>
    failure.chain.includes(metadata.uid),
  );
  if (isCircular) return undefined;
  const { explainPods } = failure;
  const ports = usedPorts(service, port);
  const cause = explainNoEndpoints(facts, service, { explainPods, ports, isRequest: true });
  if (cause.isWell) return undefined;
  const causes = [{ ...cause, subject: subjectOf(SERVICES, service.metadata) }];
  return targetProblem(
    pod,
    target,
    `service/${target.name} does not ${answersPartly(facts, service, cause) ? "always " : ""}answer`,
    { causes },
  );
}
