/**
 * Finds the fields of gateways and routes that we do not carry out. Installed definitions can be
 * newer than our types. A field that is known to be harmless is ignored and reported. Any other
 * field may restrict access, so it closes its listener or rule.
 */
import type { Gateway, HTTPRoute, HTTPRouteRule, Listener } from "@sagong/api/gen/gateway-v1";
import { findProtectingAnnotation } from "@sagong/api/kinds";
import { ipFamilyOf, isPrivateIp } from "@sagong/api/meta";

/** Returns the paths of the gateway's fields that have no effect. */
export function findIgnoredGatewayFields(gateway: Gateway): readonly string[] {
  const spec: NewerGatewaySpec = gateway.spec;
  return [
    ...findSetFields("spec", {
      addresses: spec.addresses?.[0],
      allowedListeners: spec.allowedListeners?.namespaces?.from,
      defaultScope: spec.defaultScope,
      infrastructure: spec.infrastructure,
      "tls.backend": spec.tls?.backend,
    }),
    ...spec.listeners.flatMap(({ tls }, i) =>
      findSetFields(`spec.listeners[${i}].tls`, { options: tls?.options }),
    ),
  ];
}

/** Returns the paths of the route's fields that have no effect. */
export function findIgnoredRouteFields(route: HTTPRoute): readonly string[] {
  const { useDefaultGateways, rules = [] }: NewerRouteSpec = route.spec;
  return [
    ...findSetFields("spec", { useDefaultGateways }),
    ...rules.flatMap(({ retry, sessionPersistence }: NewerRule, i) =>
      findSetFields(`spec.rules[${i}]`, { retry, sessionPersistence }),
    ),
  ];
}

/** Returns the path of the first field that closes the listener. */
export function findClosingListenerField(gateway: Gateway, listener: Listener): string | undefined {
  const spec: NewerGatewaySpec = gateway.spec;
  const at = `spec.listeners[${spec.listeners.indexOf(listener)}]`;
  const infrastructure = Object.entries(spec.infrastructure?.annotations ?? {});
  if (infrastructure.some((entry) => PRIVATE_BALANCER.test(entry.join("="))))
    return "spec.infrastructure.annotations";
  const [unknown] = [
    ...findPrivateAddresses(gateway),
    ...findProtectingAnnotations(gateway),
    ...findUnknownFields("spec", spec, KNOWN.gateway),
    ...findUnknownFields("spec.tls", spec.tls, KNOWN.gatewayTls),
    ...findUnknownFields(at, listener, KNOWN.listener),
    ...findUnknownFields(`${at}.tls`, listener.tls, KNOWN.listenerTls),
    ...findUnknownFields(`${at}.allowedRoutes`, listener.allowedRoutes, KNOWN.allowedRoutes),
  ];
  if (unknown !== undefined || listener.protocol !== "HTTPS") return unknown;
  const { default: common = {}, perPort = [] } = spec.tls?.frontend ?? {};
  const frontend = perPort.find(({ port }) => port === listener.port)?.tls ?? common;
  if (Object.keys(frontend).length > 0) return "spec.tls.frontend";
  const options = Object.entries(listener.tls?.options ?? {}).flat();
  return options.some((text) => MUTUAL_TLS.test(text)) ? `${at}.tls.options` : undefined;
}

/** Returns the path of the first field that closes the rule. Filters are checked by their type. */
export function findClosingRuleField(route: HTTPRoute, rule: HTTPRouteRule): string | undefined {
  const { spec } = route;
  const { matches = [], backendRefs = [] } = rule;
  const at = `spec.rules[${spec.rules?.indexOf(rule)}]`;
  return [
    ...findProtectingAnnotations(route),
    ...findUnknownFields("spec", spec, KNOWN.route),
    ...findUnknownFields(at, rule, KNOWN.rule),
    ...matches.flatMap((one, i) => findUnknownFields(`${at}.matches[${i}]`, one, KNOWN.match)),
    ...backendRefs.flatMap((one, i) =>
      findUnknownFields(`${at}.backendRefs[${i}]`, one, KNOWN.backend),
    ),
  ][0];
}

type NewerGatewaySpec = Gateway["spec"] & {
  readonly allowedListeners?: { readonly namespaces?: { readonly from?: string } };
  readonly defaultScope?: string;
  readonly tls?: {
    readonly backend?: object;
    readonly frontend?: {
      readonly default?: object;
      readonly perPort?: readonly { readonly port: number; readonly tls: object }[];
    };
  };
};
type NewerRouteSpec = HTTPRoute["spec"] & { readonly useDefaultGateways?: string };
type NewerRule = HTTPRouteRule & { readonly retry?: object; readonly sessionPersistence?: object };

/** The fields of Gateway API 1.5.1, with its experimental channel. */
const KNOWN = {
  gateway: [
    "addresses",
    "allowedListeners",
    "defaultScope",
    "gatewayClassName",
    "infrastructure",
    "listeners",
    "tls",
  ],
  gatewayTls: ["backend", "frontend"],
  listener: ["allowedRoutes", "hostname", "name", "port", "protocol", "tls"],
  listenerTls: ["certificateRefs", "mode", "options"],
  allowedRoutes: ["kinds", "namespaces"],
  route: ["hostnames", "parentRefs", "rules", "useDefaultGateways"],
  rule: ["backendRefs", "filters", "matches", "name", "retry", "sessionPersistence", "timeouts"],
  match: ["headers", "method", "path", "queryParams"],
  backend: ["filters", "group", "kind", "name", "namespace", "port", "weight"],
};
/** Matches the TLS options with which other controllers ask for client certificates. */
const MUTUAL_TLS = /mutual|mtls|client-?(?:ca|cert)/i;
/** Matches the annotations with which clouds keep a load balancer off the internet. */
const PRIVATE_BALANCER = /(?:=internal|internal=true)$/i;

/** All gateways answer at the public address. An address that is a name may be private, too. */
function findPrivateAddresses({ spec }: Gateway): readonly string[] {
  return (spec.addresses ?? []).flatMap(({ value }, i) =>
    value && (ipFamilyOf(value) === undefined || isPrivateIp(value)) ? `spec.addresses[${i}]` : [],
  );
}

function findProtectingAnnotations({ metadata }: Gateway | HTTPRoute): readonly string[] {
  const key = findProtectingAnnotation(metadata);
  return key === undefined ? [] : [`metadata.annotations.${key}`];
}

function findUnknownFields(
  at: string,
  object: object | undefined,
  known: readonly string[],
): readonly string[] {
  return Object.keys(object ?? {}).flatMap((name) => (known.includes(name) ? [] : `${at}.${name}`));
}

function findSetFields(at: string, values: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value = "None"]) =>
    value === "None" ? [] : `${at}.${name}`,
  );
}
