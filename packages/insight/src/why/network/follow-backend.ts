/**
 * Follows a request from an ingress or route to the pods of a service. Answers about URLs show all
 * steps; answers about objects show only those that fail. Pure.
 */
import { NAMESPACES, SERVICES, type Stored } from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import {
  allowsExternalBackends,
  CONTROLLER_NAME,
  findProtectingAnnotation,
} from "@sagong/api/kinds";
import { portsOf } from "@sagong/api/types";
import type { ServicePortKey } from "@sagong/network/ingress/routes";
import { type Answer, formatList, healthyAnswer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { findDeletion } from "../broken-reference.ts";
import { subjectOf, withSubjects } from "../subjects.ts";
import { explainPodProblems } from "../workloads/owned-pods.ts";
import { explainBlockedProxy, policiesFor } from "../services/blocked-connections.ts";
import { explainNoEndpoints } from "../services/explain-endpoints.ts";
import { explainUnready } from "./explain-service.ts";
import { listenersOf } from "../services/explain-target-ports.ts";
import { answersPartly } from "../services/explain-wide-selector.ts";
import { portsText, readyPods } from "../services/service-pods.ts";

export interface BackendUse {
  /** The ingress or route. */
  readonly about: string;
  /** Host and path of the requests, for example `web.example.com/api`. */
  readonly place: string;
  /** Fields of the backend, of the service's name and of its port. */
  readonly fields: { readonly backend: string; readonly name: string; readonly port: string };
  readonly service: ServicePortKey;
  /** Name of the controller that serves the requests. */
  readonly controller: string | undefined;
  /** Whether somebody is sending a request. A workload that is scaled to zero is then a problem. */
  readonly isRequest?: boolean;
}

/** The steps from the route on. They end with the first one that fails. */
export function followBackend(facts: Facts, use: BackendUse): readonly Answer[] {
  const { about, place, fields, controller, isRequest = false } = use;
  const { namespace, name, port } = use.service;
  const service = facts.find(SERVICES, { namespace, name });
  const leads = `forwards ${place} to service/${name}`;
  if (service === undefined) return [healthyAnswer(about, leads)];
  const fault = (text: string, more: Partial<Answer>) => [
    problemAnswer(about, `${leads}, ${text}`, more),
  ];
  if (service === "absent") {
    const { text, ...advice } = findDeletion(facts, SERVICES, { namespace, name }) ?? {
      text: `does not exist in ${namespace}`,
      help: [otherServicesHelp(facts, use.service)],
    };
    return fault(`which ${text}`, { field: fields.name, ...advice });
  }
  const protection = controller === CONTROLLER_NAME && findProtectingAnnotation(service.metadata);
  if (protection) {
    return fault(`which is closed, because Sagong cannot apply its annotation ${protection}`, {
      field: fields.name,
      help: ["remove the annotation, or install its controller and use that class"],
    });
  }
  const isExternal = service.spec?.type === "ExternalName";
  if (isExternal && controller === CONTROLLER_NAME && forbidsExternalNames(facts, namespace)) {
    return fault("whose type ExternalName is refused in a namespace that enforces Pod Security", {
      field: fields.name,
      help: ["use a service with pods, for example those of a proxy"],
    });
  }
  const ports = (service.spec?.ports ?? []).filter((one) => one.port === port || one.name === port);
  if (ports.length === 0 && !(isExternal && typeof port === "number")) {
    const help = [`use one of its ports: ${portsText(service)}`];
    return fault(`which has no port ${port}`, { field: fields.port, help });
  }
  const field = fields.backend;
  const behind = {
    ...explainNoEndpoints(facts, service, { explainPods: explainPodProblems, ports, isRequest }),
    subject: subjectOf(SERVICES, service.metadata),
  };
  if (!behind.isWell) {
    const isPartial = answersPartly(facts, service, behind);
    const text = isPartial ? "where only some pods answer" : "which has no pod that answers";
    return fault(text, { field, causes: [behind] });
  }
  const policy = explainBlockedProxy(facts, controller, { service, ports });
  if (policy) return fault("but a network policy prevents that", { field, causes: [policy] });
  const unready = explainUnready(facts, service);
  if (unready) return fault(`which ${unready.text}`, { field, causes: unready.causes ?? [] });
  const rest = isRequest ? describePodSteps(facts, service, ports) : [];
  return [healthyAnswer(about, leads), behind, ...rest];
}

/** Describes the way from a working service to its pods. */
export function describePodSteps(
  facts: Facts,
  service: Stored<Service>,
  ports: readonly ServicePort[],
): readonly Answer[] {
  const [pod] = readyPods(facts, service);
  if (!pod) {
    const { externalName, selector = {} } = service.spec ?? {};
    if (Object.keys(selector).length === 0)
      facts.noteUnchecked(
        `whether ${externalName ?? `the addresses of ${nameOf("service", service)}`} can be reached`,
      );
    return [];
  }
  const [target] = portsOf({ ...service, spec: { ports: [...ports] } }, pod);
  if (!target) return [];
  const policies = policiesFor(facts, pod, "ingress").map((one) =>
    healthyAnswer(nameOf("networkpolicy", one), "applies to its pods, and no refusal was found"),
  );
  const about = nameOf("pod", pod);
  const isKnown = listenersOf(facts, pod) !== undefined;
  if (!isKnown)
    facts.noteUnchecked(`whether ${about} listens on port ${target.port}: its node does not say`);
  const text = `is ready, and ${isKnown ? "listens on" : "gets the requests at"} port ${target.port}`;
  return [...policies, healthyAnswer(about, text)].map((one) =>
    withSubjects(one, service.metadata.namespace),
  );
}

function otherServicesHelp(facts: Facts, { namespace, name }: ServicePortKey): string {
  const names = (facts.list(SERVICES, namespace) ?? []).map(({ metadata }) => metadata.name);
  return names.length > 0
    ? `use a service in ${namespace}: ${formatList(names)}; or create service/${name}`
    : `create service/${name} in ${namespace}`;
}

function forbidsExternalNames(facts: Facts, name: string): boolean {
  const namespace = facts.get(NAMESPACES, { name });
  return namespace !== undefined && !allowsExternalBackends(namespace);
}
