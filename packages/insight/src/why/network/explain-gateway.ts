/**
 * Explains gateways and their attached routes with the conditions that their controllers have
 * written. Pure.
 */
import { acmeRequestsOfGateway } from "@sagong/addons/annotations";
import { GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES, SECRETS, type Stored } from "@sagong/api";
import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Condition } from "@sagong/api/gen/meta-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { formatCount } from "@sagong/base";
import { referencesOf } from "../../references/references-of.ts";
import { type Answer, combineProblems, nameOf, problemAnswer, healthyAnswer } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { explainUnobservedGeneration } from "../unobserved-change.ts";
import { explainAcme } from "./explain-acme.ts";
import { type CertificateUse, explainCertificate } from "./explain-certificate.ts";
import { type BackendUse, followBackend } from "./follow-backend.ts";

/** `names` are the listeners that matter. Default: all. */
export function explainGateway(
  facts: Facts,
  gateway: Stored<Gateway>,
  names?: readonly string[],
): Answer {
  const about = nameOf("gateway", gateway);
  const held = explainFinalizers(facts, { about, object: gateway });
  if (held) return held;
  const { spec, status } = gateway;
  const { gatewayClassName: name } = spec;
  const found = facts.find(GATEWAY_CLASSES, { name });
  if (found === "absent") {
    const field = "spec.gatewayClassName";
    const help = [`use a class from kubectl get gatewayclasses, or create ${name}`];
    return problemAnswer(about, `names the class ${name}, which does not exist`, { field, help });
  }
  const requests = acmeRequestsOfGateway(gateway);
  const usesAcme =
    requests.length > 0 &&
    (found ? found.spec.controllerName === CONTROLLER_NAME : name === "sagong");
  const certificates = usesAcme ? explainAcme(facts, { about, object: gateway }, requests) : [];
  const listeners = status?.listeners ?? [];
  const errors = listeners.flatMap((listener) => {
    if (names?.includes(listener.name) === false) return [];
    const bad = firstFalseCondition(listener.conditions);
    const place = `status.listeners[name=${listener.name}]`;
    return bad ? [explainCondition(about, `has a listener ${listener.name} that`, bad, place)] : [];
  });
  const own = firstFalseCondition(status?.conditions);
  const all = errors.length > 0 || !own ? errors : [explainCondition(about, "", own, "status")];
  const stored = gatewayCertificateUses(gateway, names).flatMap(
    (use) => explainCertificate(facts, use) ?? [],
  );
  const [ordered = [], invalid = []] = [certificates, stored].map((list) =>
    list.filter(({ isWell }) => !isWell),
  );
  // The conditions only repeat that a secret is missing.
  const problems = ordered.length === 0 && invalid.length > 0 ? invalid : [...ordered, ...all];
  const problem =
    combineProblems(about, problems) ??
    explainStaleConditions(facts, { about, object: gateway }, status?.conditions);
  if (problem) return problem;
  if (!isAccepted(status?.conditions))
    return explainMissingStatus(about, `the controller of its class ${name}`);
  const routes = listeners.reduce((sum, { attachedRoutes }) => sum + attachedRoutes, 0);
  const answer = healthyAnswer(about, `accepts requests for ${formatCount(routes, "route")}`);
  return certificates.length === 0 ? answer : { ...answer, causes: certificates };
}

export function gatewayCertificateUses(
  gateway: Stored<Gateway>,
  names: readonly string[] | undefined,
): readonly CertificateUse[] {
  return referencesOf(GATEWAYS, gateway).flatMap(({ resource, namespace = "", name, field }) => {
    const listener = gateway.spec.listeners[Number(/\d+/.exec(field)?.[0])];
    if (resource !== SECRETS || !listener || names?.includes(listener.name) === false) return [];
    // With several certificates, each may cover only a part of the listener's hosts.
    const { hostname, tls } = listener;
    const hosts =
      hostname && !hostname.startsWith("*") && tls?.certificateRefs?.length === 1 ? [hostname] : [];
    return { about: nameOf("gateway", gateway), field, namespace, name, hosts };
  });
}

export function gatewayControllerOf(facts: Facts, { spec }: Gateway): string | undefined {
  return facts.get(GATEWAY_CLASSES, { name: spec.gatewayClassName })?.spec.controllerName;
}

export function parentsOf(facts: Facts, route: HTTPRoute): readonly Stored<Gateway>[] {
  return referencesOf(HTTP_ROUTES, route).flatMap(({ resource, namespace, name }) =>
    resource === GATEWAYS ? (facts.get(GATEWAYS, { namespace, name }) ?? []) : [],
  );
}

export function routeBackendFields(backend: string): BackendUse["fields"] {
  return { backend, name: backend, port: backend };
}

export function explainHttpRoute(facts: Facts, route: Stored<HTTPRoute>): Answer {
  const status = explainRouteStatus(facts, route);
  if (!status.isWell) return status;
  const { about } = status;
  const [gateway] = parentsOf(facts, route);
  const controller = gateway && gatewayControllerOf(facts, gateway);
  const { hostnames: [host = "*"] = [], rules = [] } = route.spec;
  const steps = rules.flatMap(({ backendRefs = [], matches }, i) =>
    backendRefs.flatMap((backend, j) => {
      const {
        kind = "Service",
        namespace = route.metadata.namespace ?? "",
        name,
        port = 0,
      } = backend;
      if (kind !== "Service" || backend.weight === 0) return [];
      const place = `${host}${matches?.[0]?.path?.value ?? "/"}`;
      const fields = routeBackendFields(`spec.rules[${i}].backendRefs[${j}]`);
      return followBackend(facts, {
        about,
        place,
        fields,
        service: { namespace, name, port },
        controller,
      });
    }),
  );
  return (
    combineProblems(
      about,
      steps.filter(({ isWell }) => !isWell),
    ) ?? status
  );
}

/** Explains whether the route's gateways use it. `types` are the conditions that matter. */
export function explainRouteStatus(
  facts: Facts,
  route: Stored<HTTPRoute>,
  types?: readonly string[],
): Answer {
  const about = nameOf("httproute", route);
  const held = explainFinalizers(facts, { about, object: route });
  if (held) return held;
  const { parentRefs = [] } = route.spec;
  if (parentRefs.length === 0) {
    const help = ["name a gateway in spec.parentRefs"];
    return problemAnswer(about, "names no gateway", { field: "spec.parentRefs", help });
  }
  const missing = parentRefs.findIndex(
    ({ kind = GATEWAYS.kind, name, namespace = route.metadata.namespace }) =>
      kind === GATEWAYS.kind && facts.find(GATEWAYS, { namespace, name }) === "absent",
  );
  const lost = parentRefs[missing];
  if (lost) {
    const field = `spec.parentRefs[${missing}]`;
    const help = ["use a gateway from kubectl get gateways -A"];
    return problemAnswer(about, `names gateway/${lost.name}, which does not exist`, {
      missing: `gateway/${lost.name}`,
      field,
      help,
    });
  }
  const parents = route.status?.parents ?? [];
  const errors = parents.flatMap(({ parentRef, conditions }, i) => {
    const bad = firstFalseCondition(
      conditions?.filter(({ type }) => types?.includes(type) ?? true),
    );
    const start = `is at gateway/${parentRef.name}, which`;
    return bad ? [explainCondition(about, start, bad, `status.parents[${i}]`)] : [];
  });
  const problem =
    combineProblems(about, errors) ??
    explainStaleConditions(facts, { about, object: route }, parents[0]?.conditions);
  if (problem) return problem;
  if (parents.length === 0) return explainMissingStatus(about, "the controller of its gateway");
  return healthyAnswer(about, `is used by ${formatCount(parents.length, "gateway")}`);
}

function explainStaleConditions(
  facts: Facts,
  located: { readonly about: string; readonly object: Stored },
  conditions: readonly Condition[] = [],
): Answer | undefined {
  const observed = conditions[0]?.observedGeneration;
  if (observed === undefined) return undefined;
  return explainUnobservedGeneration(facts, {
    ...located,
    observed,
    controller: "the gateway's controller",
  });
}

function explainCondition(
  about: string,
  start: string,
  condition: Condition,
  place: string,
): Answer {
  const { type, status, message, reason } = condition;
  const text = `${start} reports ${type}=${status}: ${message || reason}`.trim();
  return problemAnswer(about, text, { field: `${place}.conditions[type=${type}]` });
}

/** The first condition with the status False. Unknown means that no controller has checked it. */
function firstFalseCondition(conditions: readonly Condition[] = []): Condition | undefined {
  return conditions.find(({ status }) => status === "False");
}

function isAccepted(conditions: readonly Condition[] = []): boolean {
  return conditions.some(({ type, status }) => type === "Accepted" && status === "True");
}

function explainMissingStatus(about: string, who: string): Answer {
  return problemAnswer(about, `waits for ${who}, which has not reported on it yet`, {
    field: "status",
    help: [`check that ${who} is running`],
  });
}
