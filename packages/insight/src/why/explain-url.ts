/** Explains a URL: follows a request's way through the cluster's objects. Sends no request. Pure. */
import { NAMESPACES, SERVICES } from "@sagong/api";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { similarNames } from "@sagong/base";
import {
  type Entry,
  intersectHostnames,
  type PatternCompiler,
} from "@sagong/network/ingress/routes";
import { parseServiceHost } from "../references/service-addresses.ts";
import { type Answer, formatList, problemAnswer } from "./answer.ts";
import type { Facts } from "./facts.ts";
import { withFieldChanges } from "./field-change.ts";
import { coversHost } from "./network/explain-certificate.ts";
import { controllerOf } from "./network/explain-ingress.ts";
import {
  findRule,
  hostsOf,
  readRoutingObjects,
  type RoutingObjects,
} from "./network/find-route.ts";
import { followFromInside, type ServiceRequest } from "./network/follow-from-inside.ts";
import { followFromOutside } from "./network/follow-from-outside.ts";
import { findNode, followPort } from "./network/follow-port.ts";
import { explainLostRule } from "./network/lost-rule.ts";

export interface UrlQuestion {
  /** The URL as the answer shows it. */
  readonly text: string;
  /** Undefined if the user gave only a host. */
  readonly scheme: Entry | undefined;
  /** In lower case. */
  readonly host: string;
  readonly port: number | undefined;
  readonly path: string;
  readonly query: ReadonlyMap<string, string>;
  /** The namespace of a service name that has none. */
  readonly namespace: string;
}

const PORTS: Readonly<Record<Entry, number>> = { http: 80, https: 443 };

/** The causes of the answer are the steps of the request, in their order. */
export function explainUrl(
  facts: Facts,
  url: UrlQuestion,
  compilePattern: PatternCompiler,
): Answer {
  const { result, unchecked } = facts.trackUnchecked(() => {
    const objects = readRoutingObjects(facts, { ...url, compilePattern });
    return { followed: followUrl(facts, url, objects), hosts: [...hostsOf(objects)] };
  });
  const steps = result.followed ?? [explainUnknownAddress(url, result.hosts)];
  const causes = steps.map((step) => withFieldChanges(facts, step));
  const problems = causes.filter(({ isWell }) => !isWell);
  return {
    about: url.text,
    isWell: problems.length === 0,
    text: result.followed?.length ? verdictOf(problems) : "could not be followed",
    causes,
    ...(unchecked.length > 0 && { unchecked }),
  };
}

/** Undefined if nothing shows that the address belongs to this cluster. */
function followUrl(
  facts: Facts,
  url: UrlQuestion,
  objects: RoutingObjects,
): readonly Answer[] | undefined {
  const { host } = url;
  const target = { ...url, scheme: url.scheme ?? defaultScheme(objects, url) };
  const rule = findRule(objects.rules, target);
  const request = rule?.route.host === host ? undefined : serviceRequestOf(facts, url);
  if (request && findNode(facts, host) === undefined) return followFromInside(facts, request);
  const port = url.port ?? PORTS[target.scheme];
  const isUsualPort = port === PORTS[target.scheme];
  const hosts = hostsOf(objects);
  const isNamed = hosts.values().some((one) => intersectHostnames(one, host) === host);
  // The service or pod of another controller looks like any other.
  const isOfOther =
    rule &&
    ("ingress" in rule ? controllerOf(facts, rule.ingress) !== CONTROLLER_NAME : facts.isForeign);
  const skipsPorts = isUsualPort ? isNamed || isOfOther : isNamed && isOfOther;
  const atPort = skipsPorts ? undefined : followPort(facts, { ...url, port });
  if (typeof atPort === "object") return atPort;
  const isMeant = (): unknown =>
    rule ?? similarNames(host, hosts)[0] ?? explainLostRule(facts, objects, target);
  const isListener = objects.gateways.some(({ spec }) =>
    spec.listeners.some((one) => one.port === port),
  );
  if (!atPort && !isNamed && !((isUsualPort || isListener) && isMeant())) return undefined;
  if (!atPort && !isUsualPort)
    facts.noteUnchecked(`whether port ${port} leads to the ingress controller`);
  return followFromOutside(facts, objects, target);
}

function explainUnknownAddress({ host, port }: UrlQuestion, hosts: readonly string[]): Answer {
  const text =
    "is not the address of an ingress, route, service or host port, so it may belong to something else";
  return problemAnswer(port === undefined ? host : `${host}:${port}`, text, {
    isGuess: true,
    help: [
      port === undefined && hosts.length > 0
        ? `use a host that has a rule: ${formatList(hosts)}`
        : "list the addresses of this cluster: sagong get ingresses,services -A",
    ],
  });
}

function verdictOf(problems: readonly Answer[]): string {
  if (problems.length === 0) return "has no fault on its way";
  return problems.every(({ isGuess }) => isGuess)
    ? "may have a fault on its way"
    : "has a fault on its way";
}

/** HTTPS if the host has a certificate, or is only served by HTTPS. */
function defaultScheme({ ingresses, rules }: RoutingObjects, url: UrlQuestion): Entry {
  if (url.port === PORTS.http) return "http";
  const rule = findRule(rules, { ...url, scheme: "https" });
  const hasCertificate = ingresses.some(({ spec }) =>
    spec?.tls?.some(({ hosts }) => hosts?.some((one) => coversHost(one, url.host))),
  );
  return hasCertificate || url.port === PORTS.https || (rule && "httpRoute" in rule)
    ? "https"
    : "http";
}

/** Undefined if the host is not meant as the name of a service. */
function serviceRequestOf(facts: Facts, url: UrlQuestion): ServiceRequest | undefined {
  const { host, scheme } = url;
  const port = url.port ?? (scheme && PORTS[scheme]);
  if (/^[\d.]+$|:/.test(host)) {
    const service = facts.list(SERVICES)?.find(({ spec }) => spec?.clusterIP === host);
    return (
      service && {
        host,
        namespace: service.metadata.namespace ?? "",
        name: service.metadata.name,
        port,
      }
    );
  }
  const parsed = parseServiceHost(host);
  if (!parsed) return undefined;
  const { name, namespace = url.namespace, isQualified } = parsed;
  const isService =
    isQualified ||
    namespace === url.namespace ||
    (facts.get(SERVICES, { namespace, name }) ?? facts.get(NAMESPACES, { name: namespace })) !==
      undefined;
  return isService ? { host, namespace, name, port } : undefined;
}
