/** Follows a request from a pod to a service: name, DNS, port, policies, pods. Pure. */
import { PODS, SERVICES, type Stored } from "@sagong/api";
import type { Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import { type Answer, healthyAnswer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { findDeletion } from "../broken-reference.ts";
import { hasFixedPorts, serviceNameHints } from "../pods/links/explain-targets.ts";
import { targetsOf } from "../pods/links/pod-targets.ts";
import { subjectOf, withSubjects } from "../subjects.ts";
import { explainPodProblems } from "../workloads/owned-pods.ts";
import {
  explainBlockedClient,
  explainBlockedDns,
  explainClosedService,
} from "../services/blocked-connections.ts";
import { explainNoEndpoints } from "../services/explain-endpoints.ts";
import { explainUnready } from "./explain-service.ts";
import { listVisible } from "./find-route.ts";
import { describePodSteps } from "./follow-backend.ts";
import { isActivePod, onePerOwner, portsText } from "../services/service-pods.ts";

export interface ServiceRequest {
  readonly host: string;
  readonly namespace: string;
  readonly name: string;
  /** Undefined stands for every port of the service. */
  readonly port: number | undefined;
}

/** Maximum number of workloads that are searched for clients of the service. */
const MAX_CLIENTS = 200;

export function followFromInside(facts: Facts, request: ServiceRequest): readonly Answer[] {
  const { host, namespace, name, port } = request;
  const service = facts.find(SERVICES, { namespace, name });
  if (service === undefined) return [];
  if (service === "absent") {
    const { text, ...advice } = findDeletion(facts, SERVICES, { namespace, name }) ?? {
      text: `does not exist in ${namespace}`,
      help: serviceNameHints(facts, request),
    };
    return [problemAnswer(host, `is the name of service/${name}, which ${text}`, advice)];
  }
  const about = nameOf("service", service);
  const named = [
    healthyAnswer(host, `is the name of ${about} in ${namespace}`),
    ...explainDns(facts),
  ];
  const ports = (service.spec?.ports ?? []).filter(
    (one) => port === undefined || one.port === port,
  );
  const place = (answer: Answer): Answer => withSubjects(answer, namespace);
  if (ports.length === 0 && hasFixedPorts(service)) {
    const help = [`use one of its ports: ${portsText(service)}`];
    return [
      ...named,
      place(problemAnswer(about, `has no port ${port}`, { field: "spec.ports", help })),
    ];
  }
  const behind = explainNoEndpoints(facts, service, {
    explainPods: explainPodProblems,
    ports,
    isRequest: true,
  });
  if (!behind.isWell) return [...named, place(behind)];
  const refusals = explainRefusedClients(facts, service, ports);
  return [
    ...named,
    place(explainUnready(facts, service) ?? behind),
    ...(refusals.length > 0 ? refusals : describePodSteps(facts, service, ports)),
  ];
}

/** Explains a DNS service without pods that answer. */
function explainDns(facts: Facts): readonly Answer[] {
  const service = facts.get(SERVICES, { namespace: "kube-system", name: "kube-dns" });
  if (!service) return [];
  const answer = explainNoEndpoints(facts, service, {
    explainPods: explainPodProblems,
    isRequest: true,
  });
  return answer.isWell ? [] : [{ ...answer, subject: subjectOf(SERVICES, service.metadata) }];
}

/** Checks the policies for the pods that name the service in their variables or arguments. */
function explainRefusedClients(
  facts: Facts,
  service: Stored<Service>,
  ports: readonly ServicePort[],
): readonly Answer[] {
  const { namespace = "", name } = service.metadata;
  const isClient = (pod: Pod): boolean =>
    targetsOf(facts, pod).some((one) => one.name === name && one.namespace === namespace);
  const pods = listVisible(facts, PODS, namespace).filter(isActivePod);
  const isNear = ({ metadata }: Pod): number => Number(metadata.namespace === namespace);
  const clients = onePerOwner(pods)
    .toSorted((a, b) => isNear(b) - isNear(a))
    .slice(0, MAX_CLIENTS)
    .filter(isClient);
  const refusals = clients.flatMap((pod) =>
    [
      ...explainBlockedDns(facts, pod, true),
      explainBlockedClient(facts, pod, { service, ports }) ?? [],
    ]
      .flat()
      .map((one) => withSubjects(one, pod.metadata.namespace)),
  );
  if (refusals.length > 0) return refusals;
  facts.noteUnchecked(
    `network policies for clients that do not name service/${name} in their variables or arguments`,
  );
  return [explainClosedService(facts, { service, ports }) ?? []].flat();
}
