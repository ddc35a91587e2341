/** Redirects HTTP to HTTPS for the hosts that have got their certificates by ACME. */
import { keyOf, keyText, type KubeObject } from "@sagong/api";
import { type AcmeRequest, readIssuedCertificate } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { TO_HTTPS } from "./protect-route.ts";
import type { Route } from "./route.ts";

/** The annotation of ingress-nginx that switches its redirect off, with or without its prefix. */
const SSL_REDIRECT = /(?:^|\.)ingress\.kubernetes\.io\/ssl-redirect$/;

export type SecretFinder = (key: string) => Secret | undefined;

/** The hosts that an ingress or gateway redirects. The annotation alone changes no traffic. */
export function redirectedHostsOf(
  { metadata }: KubeObject,
  requests: readonly AcmeRequest[],
  secretOf: SecretFinder,
): ReadonlySet<string> {
  const isOff = Object.entries(metadata.annotations ?? {}).some(
    ([key, value]) => value === "false" && SSL_REDIRECT.test(key),
  );
  const issuedHostsOf = ({ secretName: name, hosts }: AcmeRequest): readonly string[] => {
    const secret = secretOf(keyText({ namespace: metadata.namespace, name }));
    const issued = secret && readIssuedCertificate(secret);
    return hosts.filter((host) => issued?.hosts.includes(host));
  };
  return new Set(isOff ? [] : requests.flatMap(issuedHostsOf));
}

/** Replaces the HTTP side of a route for one of the hosts. Closed routes stay closed. */
export function redirectRoute(route: Route, hosts: ReadonlySet<string>): readonly Route[] {
  if (!hosts.has(route.host) || route.action.type === "refuse") return [route];
  return route.entries.map((entry) =>
    entry === "http"
      ? { ...route, entries: [entry], action: TO_HTTPS }
      : { ...route, entries: [entry] },
  );
}

/** Routes for the hosts' HTTP requests that no other route of these hosts matches. */
export function fallbackRedirects(object: KubeObject, hosts: ReadonlySet<string>): Route[] {
  const { namespace = "", name } = keyOf(object);
  const createdAt = object.metadata.creationTimestamp ?? "";
  return [...hosts].map((host) => ({
    entries: ["http"],
    host,
    star: "one label",
    match: { path: { type: "Prefix", value: "/" }, headers: [], query: [] },
    action: TO_HTTPS,
    origin: { namespace, name, createdAt, index: -1, isDefault: true },
  }));
}
