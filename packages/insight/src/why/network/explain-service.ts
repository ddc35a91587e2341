/** Explains why a Service does not respond. Pure. */
import { INGRESSES, type Stored } from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { formatCount } from "@sagong/base";
import { referencesOf } from "../../references/references-of.ts";
import { type Answer, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { isFromCompose } from "../pods/links/pod-targets.ts";
import { explainFinished, explainPodProblems } from "../workloads/owned-pods.ts";
import { explainClosedService } from "../services/blocked-connections.ts";
import { explainNoEndpoints } from "../services/explain-endpoints.ts";
import { isActivePod, matchedPods } from "../services/service-pods.ts";
import { remarkInSurvey } from "../remarks.ts";
import { transientFor } from "../unobserved-change.ts";

export function explainService(facts: Facts, service: Stored<Service>): Answer {
  const about = nameOf("service", service);
  const pods = matchedPods(facts, service);
  const finished = explainFinished(about, pods);
  if (finished && service.metadata.deletionTimestamp === undefined) return finished;
  const answer = explainNoEndpoints(facts, service, { explainPods: explainPodProblems });
  if (facts.isSurvey && !facts.isPrediction && hasOnlyUnusedPorts(facts, service, answer))
    return explainUnready(facts, service) ?? remarkInSurvey(facts, answer);
  // Monitoring charts create headless services for programs that the cluster may not have.
  if (pods.length === 0 && service.spec?.clusterIP === "None") return remarkInSurvey(facts, answer);
  if (!answer.isWell || pods.length === 0) return answer;
  return (
    explainPendingLoadBalancer(facts, service) ??
    explainProxy(facts, service) ??
    (pods.some(isFromCompose) ? undefined : explainClosedByPolicies(facts, service)) ??
    explainUnready(facts, service) ??
    answer
  );
}

/** Many charts list optional ports. Whoever needs such a port reports the fault. */
function hasOnlyUnusedPorts(
  facts: Facts,
  service: Stored<Service>,
  { isWell, field }: Answer,
): boolean {
  const works = (port: ServicePort): boolean =>
    explainNoEndpoints(facts, service, { explainPods: explainPodProblems, ports: [port] }).isWell;
  return (
    !isWell && (field?.endsWith(".targetPort") ?? false) && (service.spec?.ports ?? []).some(works)
  );
}

/** Explains a service of which some pods are ready, but not all. */
export function explainUnready(facts: Facts, service: Stored<Service>): Answer | undefined {
  const pods = matchedPods(facts, service).filter(isActivePod);
  const ready = pods.filter(isReady).length;
  if (ready === 0 || ready === pods.length) return undefined;
  return problemAnswer(
    nameOf("service", service),
    `has only ${ready} of ${formatCount(pods.length, "pod")} ready`,
    { causes: explainPodProblems(facts, pods) },
  );
}

/** Nodes may still get through, so only a service that nothing but pods can use is checked. */
function explainClosedByPolicies(facts: Facts, service: Stored<Service>): Answer | undefined {
  const { type = "ClusterIP", clusterIP, ports = [] } = service.spec ?? {};
  if (type !== "ClusterIP" || clusterIP === "None") return undefined;
  const cause = explainClosedService(facts, { service, ports });
  if (!cause) return undefined;
  const isBackend = (facts.list(INGRESSES, service.metadata.namespace) ?? [])
    .flatMap((ingress) => referencesOf(INGRESSES, ingress))
    .some(({ resource, name }) => resource.kind === "Service" && name === service.metadata.name);
  const text = "has ready pods, but no pod may connect to them";
  return isBackend
    ? undefined
    : problemAnswer(nameOf("service", service), text, { causes: [cause] });
}

/** Explains the last event about an address that a node's proxy cannot serve. */
export function explainProxy(facts: Facts, service: Stored<Service>): Answer | undefined {
  const about = nameOf("service", service);
  const last = facts.lastEvent(service, "FailedToProxy");
  const { message } = last ?? {};
  if (!last || message === undefined) return undefined;
  const [port] = service.spec?.ports ?? [];
  const forward = `kubectl port-forward ${withNamespace(about, service)} 8080:${port?.port}`;
  return problemAnswer(about, "has ready pods, but one of its addresses does not work", {
    field: "spec.ports",
    evidence: [`${ageOf(last.lastTimestamp ?? last.eventTime, facts.nowMs)} ago: ${message}`],
    help: [`connect from this machine: ${forward}`],
  });
}

/** The time that a cloud may need for a load balancer. */
const LOAD_BALANCER_MS = 300_000;

function explainPendingLoadBalancer(facts: Facts, service: Stored<Service>): Answer | undefined {
  const { metadata, spec, status } = service;
  if (spec?.type !== "LoadBalancer" || (status?.loadBalancer?.ingress ?? []).length > 0)
    return undefined;
  return problemAnswer(
    nameOf("service", service),
    "works within the cluster, but has no external address: no load balancer controller has processed it",
    {
      field: "status.loadBalancer.ingress",
      ...transientFor(facts, metadata.creationTimestamp, LOAD_BALANCER_MS),
      help: [
        "use a load balancer controller (of a cloud, or MetalLB), type: NodePort, or kubectl port-forward",
      ],
    },
  );
}
