/** The certificates that ingresses and gateways ask for with `kubernetes.io/tls-acme`. Pure. */
import type { Gateway } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { KubeObject } from "@sagong/api";

export const TLS_ACME = "kubernetes.io/tls-acme";
/** A new value of this annotation ends the wait after a failed order. */
export const ACME_RETRY = "sagong.dev/acme-retry";

export interface AcmeRequest {
  /** The secret for the certificate, in the object's namespace. */
  readonly secretName: string;
  /** The hosts that can be ordered, in lower case. */
  readonly hosts: readonly string[];
  /** One sentence for each part of the request that cannot be ordered. */
  readonly refusals: readonly string[];
  /** The request's place in the object. */
  readonly field: string;
}

/** cert-manager also reads the annotation. Objects that name one of its issuers are left to it. */
export function asksForAcme({ metadata: { annotations } }: KubeObject): boolean {
  return (
    annotations?.[TLS_ACME] === "true" &&
    annotations["cert-manager.io/issuer"] === undefined &&
    annotations["cert-manager.io/cluster-issuer"] === undefined
  );
}

export function acmeRequestsOfIngress(ingress: Ingress): readonly AcmeRequest[] {
  if (!asksForAcme(ingress)) return [];
  const { tls = [] } = ingress.spec ?? {};
  if (tls.length === 0) return [refused("spec.tls", "is empty, expected hosts and a secretName")];
  return tls.map(({ hosts = [], secretName }, i) => {
    const field = `spec.tls[${i}]`;
    if (!secretName) return refused(`${field}.secretName`, "is empty, expected a secret's name");
    if (hosts.length === 0) return refused(`${field}.hosts`, "is empty, expected host names");
    return requestFor(hosts, { secretName, field });
  });
}

export function acmeRequestsOfGateway(gateway: Gateway): readonly AcmeRequest[] {
  if (!asksForAcme(gateway)) return [];
  const own = gateway.metadata.namespace;
  const requests = gateway.spec.listeners.flatMap(({ protocol, hostname, tls }, i) => {
    if (protocol !== "HTTPS") return [];
    const field = `spec.listeners[${i}]`;
    if (!hostname) return refused(`${field}.hostname`, "is empty, expected a host name");
    const [first] = tls?.certificateRefs ?? [];
    const { group = "", kind = "Secret", namespace = own, name } = first ?? {};
    if (!name || group !== "" || kind !== "Secret" || namespace !== own)
      return refused(`${field}.tls.certificateRefs[0]`, `is not a secret of the namespace ${own}`);
    return requestFor([hostname], { secretName: name, field });
  });
  return requests.length > 0 ? requests : [refused("spec.listeners", "has no HTTPS listener")];
}

function requestFor(
  named: readonly string[],
  place: Pick<AcmeRequest, "secretName" | "field">,
): AcmeRequest {
  const all = [...new Set(named.map((host) => host.toLowerCase()))];
  return {
    ...place,
    hosts: all.filter((host) => findHostRefusal(host) === undefined),
    refusals: all.flatMap((host) => findHostRefusal(host) ?? []),
  };
}

function findHostRefusal(host: string): string | undefined {
  if (host.startsWith("*"))
    return `${host} is a wildcard, which an HTTP challenge cannot prove; name each host, or provide the secret yourself`;
  if (/(?:^|\.)localhost$/.test(host))
    return `${host} is a name of the local machine, which no authority certifies`;
  return /^[\d.]+$/.test(host) ? `${host} is an address, expected a host name` : undefined;
}

function refused(field: string, why: string): AcmeRequest {
  return { secretName: "", hosts: [], refusals: [`${field} ${why}`], field };
}
