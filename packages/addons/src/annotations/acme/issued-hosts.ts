/** The hosts that have got their certificates by ACME, and are therefore served by HTTPS. Pure. */
import { keyText } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Gateway } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { readIssuedCertificate } from "./acme-certificate.ts";
import { acmeRequestsOfGateway, acmeRequestsOfIngress } from "./acme-requests.ts";

/** The annotation of ingress-nginx that switches its redirect off, with or without its prefix. */
const SSL_REDIRECT = /(?:^|\.)ingress\.kubernetes\.io\/ssl-redirect$/;

/** The hosts that an ingress or gateway redirects. The annotation alone changes no traffic. */
export function issuedHostsOf(
  object: Ingress | Gateway,
  secretOf: (key: string) => Secret | undefined,
): readonly string[] {
  const { namespace, annotations = {} } = object.metadata;
  if (
    Object.entries(annotations).some(([key, value]) => value === "false" && SSL_REDIRECT.test(key))
  )
    return [];
  const requests = isGateway(object)
    ? acmeRequestsOfGateway(object)
    : acmeRequestsOfIngress(object);
  return requests.flatMap(({ secretName: name, hosts }) => {
    const secret = secretOf(keyText({ namespace, name }));
    const issued = secret && readIssuedCertificate(secret);
    return hosts.filter((host) => issued?.hosts.includes(host));
  });
}

function isGateway(object: Ingress | Gateway): object is Gateway {
  return object.spec !== undefined && "listeners" in object.spec;
}
