/**
 * Decides which certificates the cluster's objects may have. Pure.
 *
 * A host belongs to one namespace. A namespace gets a host only while no other namespace uses it,
 * and keeps the host as long as it uses it. The age of objects does not count, because a team could
 * add another team's host to an old ingress.
 */
import { GATEWAYS, INGRESSES, type KubeObject, type Resource } from "@sagong/api";
import type { ObjectReference } from "@sagong/api/gen/core-v1";
import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { compareText } from "@sagong/base";
import { referenceTo } from "@sagong/client/controller";
import {
  ACME_RETRY,
  type AcmeRequest,
  acmeRequestsOfGateway,
  acmeRequestsOfIngress,
} from "../annotations/index.ts";

export interface HostUsers {
  readonly ingresses: readonly Ingress[];
  readonly gateways: readonly Gateway[];
  readonly routes: readonly HTTPRoute[];
  /** Whether Sagong's ingress serves the object. Other objects only count as users of hosts. */
  readonly isOurs: (object: KubeObject) => boolean;
  /** Namespaces by host, from the previous plan. */
  readonly owners: ReadonlyMap<string, string>;
  /** Namespaces by host, from the administrator. */
  readonly assigned: ReadonlyMap<string, string>;
}

export interface WantedCertificate {
  readonly namespace: string;
  readonly secretName: string;
  /** Sorted. Empty if every host is refused. */
  readonly hosts: readonly string[];
  readonly refusals: readonly string[];
  /** The objects that ask for the certificate. They get its events. */
  readonly objects: readonly ObjectReference[];
  /** The objects' values of the annotation for retries. */
  readonly retry: string;
}

export interface WantedCertificates {
  /** Certificates by the key of their secret. */
  readonly certificates: ReadonlyMap<string, WantedCertificate>;
  readonly owners: ReadonlyMap<string, string>;
}

/** Limits the state that one team adds to kube-system. Let's Encrypt allows as many per certificate. */
const HOSTS_PER_NAMESPACE_MAX = 100;

export function findWantedCertificates(users: HostUsers): WantedCertificates {
  const uses = namespacesByHost(users);
  const owners = new Map([...users.owners].filter(([host, owner]) => uses.get(host)?.has(owner)));
  const counts = new Map<string, number>();
  const claim = (host: string, namespace: string): string | undefined => {
    const owner = users.assigned.get(host) ?? owners.get(host);
    const isTaken = owner === undefined ? isShared(host, namespace, uses) : owner !== namespace;
    if (isTaken)
      return `${host} is used in another namespace; an administrator can assign it with the key owners of configmap/acme in kube-system`;
    const count = (counts.get(namespace) ?? 0) + 1;
    if (count > HOSTS_PER_NAMESPACE_MAX)
      return `${host} is beyond the limit of ${HOSTS_PER_NAMESPACE_MAX} hosts per namespace`;
    counts.set(namespace, count);
    owners.set(host, namespace);
    return undefined;
  };
  const certificates = new Map<string, WantedCertificate>();
  for (const { resource, object, request } of listRequests(users)) {
    const { namespace = "", name, annotations } = object.metadata;
    const { secretName } = request;
    const key = `${namespace}/${secretName || `${resource.kind}/${name}`}`;
    const known = certificates.get(key);
    const hosts = new Set(known?.hosts);
    const refusals = new Set([...(known?.refusals ?? []), ...request.refusals]);
    for (const host of request.hosts) {
      const refusal = hosts.has(host) ? undefined : claim(host, namespace);
      if (refusal === undefined) hosts.add(host);
      else refusals.add(refusal);
    }
    const others = (known?.objects ?? []).filter(({ uid }) => uid !== object.metadata.uid);
    certificates.set(key, {
      namespace,
      secretName,
      hosts: [...hosts].toSorted(),
      refusals: [...refusals],
      objects: [...others, referenceTo(resource, object)],
      retry: `${known?.retry ?? ""}${annotations?.[ACME_RETRY] ?? ""}`,
    });
  }
  return { certificates, owners };
}

interface ObjectRequest {
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly request: AcmeRequest;
}

/** Oldest objects first, so that a new object cannot push an old one over the limit. */
function listRequests({ ingresses, gateways, isOurs }: HostUsers): readonly ObjectRequest[] {
  const rank = ({ object: { metadata } }: ObjectRequest): string =>
    `${metadata.creationTimestamp} ${metadata.name}`;
  const all: readonly ObjectRequest[] = [
    ...ingresses.flatMap((object) =>
      acmeRequestsOfIngress(object).map((request) => ({ resource: INGRESSES, object, request })),
    ),
    ...gateways.flatMap((object) =>
      acmeRequestsOfGateway(object).map((request) => ({ resource: GATEWAYS, object, request })),
    ),
  ];
  return all
    .filter(({ object }) => isOurs(object) && object.metadata.deletionTimestamp === undefined)
    .toSorted((a, b) => compareText(rank(a), rank(b)));
}

type HostUses = ReadonlyMap<string, ReadonlySet<string>>;

function namespacesByHost({ ingresses, gateways, routes }: HostUsers): HostUses {
  const uses = new Map<string, Set<string>>();
  const add = (namespace = "", hosts: readonly (string | undefined)[] = []): void => {
    for (const host of hosts.flatMap((one) => one?.toLowerCase() ?? []))
      uses.set(host, (uses.get(host) ?? new Set<string>()).add(namespace));
  };
  for (const { metadata, spec: { rules = [], tls = [] } = {} } of ingresses) {
    const certified = tls.flatMap(({ hosts = [] }) => hosts);
    add(metadata.namespace, [...rules.map(({ host }) => host), ...certified]);
  }
  for (const { metadata, spec } of gateways) {
    const hosts = spec.listeners.map(({ hostname }) => hostname);
    add(metadata.namespace, hosts);
  }
  // A route uses its hosts on behalf of its gateway, which holds the certificate.
  for (const { metadata, spec } of routes) {
    for (const { namespace = metadata.namespace } of spec.parentRefs ?? [])
      add(namespace, spec.hostnames);
  }
  return uses;
}

/** Whether another namespace uses the host, or a wildcard that includes it. */
function isShared(host: string, namespace: string, uses: HostUses): boolean {
  const labels = host.split(".");
  const wildcards = labels.slice(1).map((_, i) => ["*", ...labels.slice(i + 1)].join("."));
  return [host, ...wildcards].some((name) =>
    [...(uses.get(name) ?? [])].some((user) => user !== namespace),
  );
}
