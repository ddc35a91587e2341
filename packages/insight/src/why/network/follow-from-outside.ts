/** Follows a request through an ingress or gateway: name, class, certificate, rule, backend. Pure. */
import { HTTP_ROUTES, INGRESSES, type Stored } from "@sagong/api";
import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { parseIp } from "@sagong/api/meta";
import { similarNames } from "@sagong/base";
import { intersectHostnames, type Route } from "@sagong/network/ingress/routes";
import {
  type Answer,
  formatList,
  healthyAnswer,
  nameOf,
  problemAnswer,
  withCauses,
  withoutHelp,
} from "../answer.ts";
import type { Facts } from "../facts.ts";
import { subjectOf, withSubjects } from "../subjects.ts";
import { coversHost, explainCertificate } from "./explain-certificate.ts";
import {
  explainGateway,
  explainRouteStatus,
  gatewayCertificateUses,
  gatewayControllerOf,
  parentsOf,
  routeBackendFields,
} from "./explain-gateway.ts";
import {
  backendFieldsOf,
  controllerOf,
  explainAnnotations,
  explainCertificates,
  explainClass,
} from "./explain-ingress.ts";
import {
  findRule,
  hostsOf,
  type RequestTarget,
  type RoutingObjects,
  type Rule,
} from "./find-route.ts";
import { type BackendUse, followBackend } from "./follow-backend.ts";
import { explainLostRule } from "./lost-rule.ts";

export function followFromOutside(
  facts: Facts,
  objects: RoutingObjects,
  target: RequestTarget,
): readonly Answer[] {
  const rule = findRule(objects.rules, target);
  if (!rule) {
    const lost = explainLostRule(facts, objects, target);
    const answers = explainMissingRule(facts, objects, target);
    return lost ? answers.map((one) => withCauses(withoutHelp(one), [lost])) : answers;
  }
  const { action } = rule.route;
  const [resource, object] =
    "ingress" in rule ? [INGRESSES, rule.ingress] : [HTTP_ROUTES, rule.httpRoute];
  const place = (answer: Answer): Answer => withSubjects(answer, object.metadata.namespace);
  if (
    action.type === "redirect" &&
    action.scheme === "https" &&
    !action.host &&
    target.scheme === "http"
  ) {
    const step = healthyAnswer(
      nameOf(resource.kind.toLowerCase(), object),
      "redirects the request to HTTPS",
    );
    return [place(step), ...followFromOutside(facts, objects, { ...target, scheme: "https" })];
  }
  const steps =
    "ingress" in rule
      ? followIngress(facts, rule, { target, ingresses: objects.ingresses })
      : followHttpRoute(facts, rule, target);
  if (target.scheme === "https")
    facts.noteUnchecked("whether clients trust the issuer of the certificate");
  return steps.map(place);
}

function followIngress(
  facts: Facts,
  { ingress, route }: Extract<Rule, { ingress: unknown }>,
  {
    target,
    ingresses,
  }: { readonly target: RequestTarget; readonly ingresses: readonly Stored<Ingress>[] },
): readonly Answer[] {
  const about = nameOf("ingress", ingress);
  const controller = controllerOf(facts, ingress);
  const addresses = (ingress.status?.loadBalancer?.ingress ?? []).flatMap(
    (one) => one.ip ?? one.hostname ?? [],
  );
  const faults = [...explainClass(facts, ingress), ...explainAnnotations(facts, ingress).closures];
  const served = healthyAnswer(
    about,
    `is served by ${controller ?? "its controller"}${atText(addresses)}`,
  );
  noteOutside(facts, { target, addresses, controller });
  return [
    nameStep(about, route, target),
    ...(faults.length > 0 ? faults : [served]),
    ...(target.scheme === "https"
      ? ingressCertificateSteps(facts, { ingress, ingresses, host: target.host })
      : []),
    ...followAction(facts, route, {
      about,
      controller,
      target,
      fieldsOf: (name) => backendFieldsOf(ingress, name),
    }),
  ];
}

function ingressCertificateSteps(
  facts: Facts,
  {
    ingress,
    ingresses,
    host,
  }: {
    readonly ingress: Stored<Ingress>;
    readonly ingresses: readonly Stored<Ingress>[];
    readonly host: string;
  },
): readonly Answer[] {
  const lists = ({ spec }: Ingress): boolean =>
    spec?.tls?.some(({ hosts }) => hosts?.some((one) => coversHost(one, host))) ?? false;
  // The certificate of a host may be in any ingress. An entry without hosts applies to all.
  const hasDefault = ingress.spec?.tls?.some(({ hosts = [] }) => hosts.length === 0);
  const owner = [ingress, ...ingresses].find(lists) ?? (hasDefault ? ingress : undefined);
  if (owner)
    return explainCertificates(facts, owner, host).map((one) =>
      withSubjects(one, owner.metadata.namespace),
    );
  const text = `has no certificate for ${host}, so clients get the controller's default certificate`;
  return [
    problemAnswer(nameOf("ingress", ingress), text, {
      field: "spec.tls",
      help: [`add ${host} and a TLS secret to spec.tls, or use http://`],
      // The default certificate of another controller may be valid for the host.
      ...(controllerOf(facts, ingress) !== CONTROLLER_NAME && { isGuess: true }),
    }),
  ];
}

function followHttpRoute(
  facts: Facts,
  { httpRoute, route }: Extract<Rule, { httpRoute: unknown }>,
  target: RequestTarget,
): readonly Answer[] {
  const about = nameOf("httproute", httpRoute);
  const gateway = parentsOf(facts, httpRoute).find((one) => listenersFor(one, target).length > 0);
  if (!gateway) return [nameStep(about, route, target)];
  const controller = gatewayControllerOf(facts, gateway);
  const addresses = (gateway.status?.addresses ?? []).flatMap(({ value }) => value ?? []);
  noteOutside(facts, { target, addresses, controller });
  const names = listenersFor(gateway, target).map(({ name }) => name);
  const certificates = gatewayCertificateUses(gateway, names).flatMap(
    (use) => explainCertificate(facts, { ...use, hosts: [target.host] }) ?? [],
  );
  const valid = certificates.filter(({ isWell }) => isWell);
  const { causes: _remarks, ...served } = explainGateway(facts, gateway, names);
  const own = served.isWell
    ? [served, ...(valid.length > 0 ? valid : certificates)]
    : [explainGateway(facts, gateway, names)];
  const fieldsOf = () => routeBackendFields(`spec.rules[${route.origin.index}].backendRefs`);
  const rest = followAction(facts, route, { about, controller, target, fieldsOf });
  // A fault of the request's own backend is more exact than the condition that reports it.
  const status = explainRouteStatus(facts, httpRoute, ["Accepted"]);
  return [
    nameStep(about, route, target),
    ...own.map((one) => withSubjects(one, gateway.metadata.namespace)),
    ...(status.isWell ? [] : [status]),
    ...rest,
  ];
}

function listenersFor(
  { spec }: Gateway,
  { scheme, host }: RequestTarget,
): Gateway["spec"]["listeners"] {
  return spec.listeners.filter(
    ({ protocol, hostname = "" }) =>
      protocol.toLowerCase() === scheme && intersectHostnames(hostname, host) !== undefined,
  );
}

interface ActionContext extends Pick<BackendUse, "about" | "controller"> {
  readonly target: RequestTarget;
  readonly fieldsOf: (service: string) => BackendUse["fields"];
}

function followAction(
  facts: Facts,
  { action, clients, login }: Route,
  { about, controller, target, fieldsOf }: ActionContext,
): readonly Answer[] {
  if (clients) facts.noteUnchecked(`whether ${about} admits the client's address`);
  if (login) facts.noteUnchecked(`the password that ${about} asks for`);
  const place = `${target.host}${target.path}`;
  switch (action.type) {
    case "redirect":
    case "redirectToUrl":
      facts.noteUnchecked("the target of the redirect");
      return [healthyAnswer(about, `answers ${place} with a redirect (${action.status})`)];
    case "refuse":
      return [problemAnswer(about, `answers ${place} with ${action.status}: ${action.text}`)];
    case "fail":
      return [problemAnswer(about, `has no backend for ${place}`)];
    case "forward":
      return action.backends
        .filter(({ weight }) => weight > 0)
        .flatMap(({ service }) =>
          service
            ? followBackend(facts, {
                about,
                place,
                service,
                controller,
                fields: fieldsOf(service.name),
                isRequest: true,
              })
            : problemAnswer(
                about,
                `forwards ${place} to a backend that is no service, or that no ReferenceGrant allows`,
                { field: fieldsOf("").backend },
              ),
        );
  }
}

function nameStep(about: string, { host, match, origin }: Route, target: RequestTarget): Answer {
  if (origin.isDefault)
    return healthyAnswer(
      about,
      `gets the request, because no rule matches ${target.host}${target.path}`,
    );
  return healthyAnswer(
    about,
    `has the rule for ${host || "every host"} and the path ${match.path.value || "/"}`,
  );
}

function atText(addresses: readonly string[]): string {
  return addresses.length === 0 ? "" : ` at ${formatList(addresses)}`;
}

function noteOutside(
  facts: Facts,
  {
    target: { host },
    addresses,
    controller,
  }: {
    readonly target: RequestTarget;
    readonly addresses: readonly string[];
    readonly controller: string | undefined;
  },
): void {
  if (!parseIp(host) && !/(?:^|\.)localhost$/.test(host)) {
    const goal = addresses.length > 0 ? formatList(addresses) : "this cluster";
    facts.noteUnchecked(
      `whether the DNS records of ${host} lead to ${goal}, and firewalls on the way`,
    );
  }
  if (controller !== undefined && controller !== CONTROLLER_NAME)
    facts.noteUnchecked(`the settings and annotations of ${controller}`);
}

/** Explains why no rule gets the request. */
function explainMissingRule(
  facts: Facts,
  objects: RoutingObjects,
  target: RequestTarget,
): readonly Answer[] {
  const { httpRoutes, rules } = objects;
  const { host, path, scheme } = target;
  const ofHost = rules.filter(
    ({ route }) => route.host !== "" && intersectHostnames(route.host, host) === host,
  );
  const [first] = ofHost;
  if (first) {
    const [resource, object] =
      "ingress" in first ? [INGRESSES, first.ingress] : [HTTP_ROUTES, first.httpRoute];
    const open = ofHost.filter(({ route }) => route.entries.includes(scheme));
    const paths = new Set(open.map(({ route }) => matchText(route)));
    const text =
      open.length === 0
        ? `serves ${host}, but its gateway has no ${scheme.toUpperCase()} listener for it`
        : `serves ${host}, but no rule matches the path ${path}: there are only ${formatList([...paths], 6)}`;
    const help = [
      open.length === 0
        ? `add a listener, or use the other scheme`
        : `add a rule for ${path}, or use the path type Prefix`,
    ];
    const subject = subjectOf(resource, object.metadata);
    return [
      problemAnswer(nameOf(resource.kind.toLowerCase(), object), text, {
        field: "spec.rules",
        help,
        subject,
      }),
    ];
  }
  const detached = httpRoutes.filter(({ spec }) =>
    spec.hostnames?.some((one) => intersectHostnames(one, host) === host),
  );
  if (detached.length > 0)
    return detached.map((route) => explainDetachedRoute(facts, route, target));
  const hosts = hostsOf(objects);
  const similar = similarNames(host, hosts);
  const known = similar.length > 0 ? similar : [...hosts];
  const help = [
    known.length > 0
      ? `use a host that has a rule: ${formatList(known)}`
      : `create an ingress for ${host}`,
  ];
  return [
    problemAnswer(
      host,
      `has no rule for ${path} in any ingress or route, and is not the name of a service`,
      { help },
    ),
  ];
}

function explainDetachedRoute(
  facts: Facts,
  route: Stored<HTTPRoute>,
  { host, scheme }: RequestTarget,
): Answer {
  const status = explainRouteStatus(facts, route, ["Accepted"]);
  const text = `names ${host}, but no ${scheme.toUpperCase()} listener of its gateway on the usual port accepts it`;
  const answer = status.isWell
    ? problemAnswer(status.about, text, { field: "spec.parentRefs", isGuess: true })
    : status;
  return withSubjects(answer, route.metadata.namespace);
}

function matchText({ match: { path, headers, query, method } }: Route): string {
  const isNarrow = headers.length + query.length > 0 || method !== undefined;
  return `${path.value || "/"}${path.type === "Exact" ? " (exact)" : ""}${isNarrow ? " (with conditions)" : ""}`;
}
