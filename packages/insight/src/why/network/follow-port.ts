/** Follows a request to a load balancer, a node port or a host port. Pure. */
import { NODES, PODS, SERVICES, type Stored } from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import { findInternalAnnotation } from "@sagong/api/kinds";
import { browserPortOf } from "@sagong/base";
import { type Answer, healthyAnswer, nameOf } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainPod } from "../pods/explain-pod.ts";
import { SAGONG_INGRESS } from "../services/blocked-connections.ts";
import { explainNoEndpoints } from "../services/explain-endpoints.ts";
import { isActivePod, slicesOf } from "../services/service-pods.ts";
import { withSubjects } from "../subjects.ts";
import { explainPodProblems } from "../workloads/owned-pods.ts";
import { explainProxy, explainUnready } from "./explain-service.ts";
import { listVisible } from "./find-route.ts";
import { describePodSteps } from "./follow-backend.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
  /** The namespace that is searched if the user may not read all of them. */
  readonly namespace: string;
}

const LOCAL_HOST = /(?:^|\.)localhost$|^127\.[\d.]+$|^::1$/;

/** "ingress" if Sagong's ingress has the port. Undefined if no object has it. */
export function followPort(
  facts: Facts,
  address: Address,
): readonly Answer[] | "ingress" | undefined {
  const { host, port, namespace } = address;
  const ports = listVisible(facts, SERVICES, namespace).flatMap((service) =>
    (service.spec?.ports ?? []).filter(isTcp).map((one) => ({ service, one })),
  );
  const balanced = ports.find(({ service, one }) => one.port === port && hasAddress(service, host));
  const found =
    balanced ??
    ports.find(({ service, one }) => one.nodePort === port && !findInternalAnnotation(service));
  const ingress = ports.find(({ service }) => isIngress(service))?.service;
  const isAtNode = LOCAL_HOST.test(host) || findNode(facts, host) !== undefined;
  if (!found) {
    if (!isAtNode) return undefined;
    const own = (ingress ? (slicesOf(facts, SAGONG_INGRESS) ?? []) : []).flatMap(
      (one) => one.ports ?? [],
    );
    const isOwn = own.some((one) => one.port === port || browserPortOf(one.port ?? 0) === port);
    return isOwn ? "ingress" : followHostPort(facts, address);
  }
  const { service, one } = found;
  if (service === ingress) return "ingress";
  if (!balanced && !isAtNode) facts.noteUnchecked(`whether ${host} leads to a node`);
  if (!LOCAL_HOST.test(host))
    facts.noteUnchecked("whether firewalls and network policies admit the client");
  const text = balanced ? `has the address ${host}:${port}` : `has the node port ${port}`;
  const proxy = explainProxy(facts, service);
  const isRefused = proxy?.evidence?.some((line) => line.includes(`:${port}/`));
  return [
    healthyAnswer(nameOf("service", service), text),
    ...(proxy && isRefused ? [proxy] : followService(facts, service, one)),
  ].map((step) => withSubjects(step, service.metadata.namespace));
}

/** The name of the node that has this name or address. */
export function findNode(facts: Facts, host: string): string | undefined {
  // Many users may not list nodes, and most hosts are none.
  const nodes = facts.trackUnchecked(() => facts.list(NODES)).result;
  return nodes?.find(
    ({ metadata, status }) =>
      metadata.name === host || status?.addresses?.some(({ address }) => address === host),
  )?.metadata.name;
}

function followService(
  facts: Facts,
  service: Stored<Service>,
  port: ServicePort,
): readonly Answer[] {
  const options = { explainPods: explainPodProblems, ports: [port], isRequest: true };
  const behind = explainNoEndpoints(facts, service, options);
  if (!behind.isWell) return [behind];
  return [explainUnready(facts, service) ?? behind, ...describePodSteps(facts, service, [port])];
}

function followHostPort(
  facts: Facts,
  { host, port, namespace }: Address,
): readonly Answer[] | undefined {
  const node = LOCAL_HOST.test(host) ? undefined : findNode(facts, host);
  const pod = listVisible(facts, PODS, namespace)
    .filter((one) => isActivePod(one) && (node === undefined || one.spec?.nodeName === node))
    .find(({ spec }) =>
      spec?.containers.some(({ ports }) =>
        ports?.some((one) => one.hostPort === port && isTcp(one)),
      ),
    );
  if (!pod) return undefined;
  const about = nameOf("pod", pod);
  facts.noteUnchecked(`whether ${about} listens behind that port, and admits the client`);
  return [healthyAnswer(about, `has the host port ${port}`), explainPod(facts, pod)].map((step) =>
    withSubjects(step, pod.metadata.namespace),
  );
}

function hasAddress({ spec, status }: Service, host: string): boolean {
  const given = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => [ip, hostname]);
  return [...given, ...(spec?.externalIPs ?? [])].includes(host);
}

function isIngress({ metadata: { namespace, name } }: Service): boolean {
  return namespace === SAGONG_INGRESS.namespace && name === SAGONG_INGRESS.name;
}

function isTcp({ protocol = "TCP" }: { readonly protocol?: string | undefined }): boolean {
  return protocol === "TCP";
}
