/**
 * Converts gateways and their attached routes to our routes, and plans their status. A route is
 * served either completely or not at all, and its status names any unsupported part. A rule or
 * listener rejects all requests if such a part may restrict access.
 */
import { GATEWAYS, HTTP_ROUTES, keyOf, keyText, type KubeObject } from "@sagong/api";
import type { Namespace, Secret, Service } from "@sagong/api/gen/core-v1";
import type {
  BackendObjectReference,
  Gateway,
  GatewayClass,
  HTTPRequestMirrorFilter,
  HTTPRoute,
  HTTPRouteFilter,
  Listener,
  ParentReference,
  ReferenceGrant,
} from "@sagong/api/gen/gateway-v1";
import { CONTROLLER_NAME, findProtectingAnnotation } from "@sagong/api/kinds";
import type { CertificateBinding } from "./certificate-use.ts";
import {
  actionOf,
  hasUnknownFilter,
  matchesOf,
  routeFiltersOf,
  findUnsupportedPart,
} from "./convert-http-route.ts";
import { gatewayCorsPolicy } from "./cors-policy.ts";
import {
  closedBy,
  intersectHostnames,
  entryPointOf,
  findKindFault,
  takesHttpRoutes,
  type ConditionFault,
  isReferenceGranted,
  allowsRoutesFrom,
} from "./listeners.ts";
import { fallbackRedirects, redirectRoute } from "./redirect-to-https.ts";
import type { PatternCompiler } from "./regular-expression.ts";
import type { Action, Backend, Entry, Mirror, Route, ServicePortKey } from "./route.ts";
import { backendProtocolOf } from "./service-endpoints.ts";
import { findClosingListenerField, findClosingRuleField } from "./unsupported-fields.ts";

export interface GatewayObjects {
  readonly classes: readonly GatewayClass[];
  readonly gateways: readonly Gateway[];
  readonly routes: readonly HTTPRoute[];
  readonly grants: readonly ReferenceGrant[];
  /** Default: none. */
  readonly tlsPolicies?: readonly BackendTlsPolicy[] | undefined;
  readonly namespaceOf: (name: string) => Namespace | undefined;
  readonly serviceOf: (key: string) => Service | undefined;
  readonly secretOf: (key: string) => Secret | undefined;
  /** Returns the reason why a secret has no usable certificate and key. */
  readonly findCertificateError: (secret: Secret) => string | undefined;
  readonly compile: PatternCompiler;
  /** The hosts whose HTTP requests are redirected. Default: none. */
  readonly httpsHostsOf?: (gateway: Gateway) => readonly string[];
}

/** A kind that only Gateway API's own definitions add. */
export interface BackendTlsPolicy extends KubeObject {
  readonly spec?: {
    readonly targetRefs?: readonly {
      readonly kind?: string;
      readonly name: string;
      /** The name of a port. Default: all ports. */
      readonly sectionName?: string;
    }[];
  };
}

export interface PlannedListener {
  readonly name: string;
  /** The reason why the listener accepts no requests. */
  readonly fault: ConditionFault | undefined;
  /** The reason why the listener's certificate or one of its route kinds cannot be used. */
  readonly referenceFault: ConditionFault | undefined;
  readonly takesHttpRoutes: boolean;
  /** Whether the listener serves requests. It may do so although one of its kinds is unknown. */
  readonly isProgrammed: boolean;
  attachedRoutes: number;
}

export interface PlannedParent {
  readonly parentRef: ParentReference;
  readonly fault: ConditionFault | undefined;
  readonly referenceFault: ConditionFault | undefined;
}

export interface GatewayPlan {
  readonly routes: readonly Route[];
  readonly certificates: readonly CertificateBinding[];
  /** Listeners of our gateways by the gateway's key. */
  readonly listeners: ReadonlyMap<string, readonly PlannedListener[]>;
  readonly parents: ReadonlyMap<string, readonly PlannedParent[]>;
}

interface OpenListener {
  readonly listener: Listener;
  readonly entry: Entry | undefined;
  /** Whether the routes of the listener refuse their requests. */
  readonly isClosed: boolean;
  readonly certificates: readonly CertificateBinding[];
  readonly planned: PlannedListener;
}

/**
 * Action for a rule or listener with an unknown filter or field. It may restrict access, so the
 * requests must not fall through to a broader route.
 */
const CLOSED: Action = {
  type: "refuse",
  status: 500,
  text: "the route has a setting or a filter that the gateway cannot apply",
};

export function planGateways(objects: GatewayObjects): GatewayPlan {
  const ours = new Set(
    objects.classes
      .filter(({ spec }) => spec.controllerName === CONTROLLER_NAME)
      .map(({ metadata }) => metadata.name),
  );
  const gateways = new Map(
    objects.gateways
      .filter(({ spec }) => ours.has(spec.gatewayClassName))
      .map((gateway) => {
        const listeners = gateway.spec.listeners.map((one) => openListener(one, gateway, objects));
        const redirected = new Set(objects.httpsHostsOf?.(gateway));
        return [keyText(keyOf(gateway)), { gateway, listeners, redirected }] as const;
      }),
  );
  const routes = [...gateways.values()].flatMap(({ gateway, redirected }) =>
    fallbackRedirects(gateway, redirected),
  );
  const parents = new Map<string, PlannedParent[]>();
  for (const route of objects.routes) {
    const ofRoute = (route.spec.parentRefs ?? []).flatMap((parentRef): PlannedParent[] => {
      const { group = GATEWAYS.group, kind = GATEWAYS.kind, name } = parentRef;
      const namespace = parentRef.namespace ?? route.metadata.namespace;
      const parent = gateways.get(`${namespace}/${name}`);
      if (group !== GATEWAYS.group || kind !== GATEWAYS.kind || !parent) return [];
      const attached = findAcceptingListeners(route, parentRef, parent, objects);
      const { backends, mirrors, fault: referenceFault } = backendsOf(route, objects);
      if ("reason" in attached) return [{ parentRef, fault: attached, referenceFault }];
      const fault = findUnsupportedPart(route, objects.compile);
      const own = routesForListeners(route, attached, { ...objects, backends, mirrors });
      if (fault) {
        routes.push(...own.filter(({ action }) => action === CLOSED));
        return [{ parentRef, fault, referenceFault }];
      }
      for (const { planned } of attached) planned.attachedRoutes++;
      routes.push(...own.flatMap((one) => redirectRoute(one, parent.redirected)));
      return [{ parentRef, fault: undefined, referenceFault }];
    });
    if (ofRoute.length > 0) parents.set(keyText(keyOf(route)), ofRoute);
  }
  const listeners = new Map(
    [...gateways].map(([key, one]) => [key, one.listeners.map(({ planned }) => planned)]),
  );
  const certificates = [...gateways.values()]
    .flatMap((one) => one.listeners)
    .flatMap((one) => one.certificates);
  return { routes, certificates, listeners, parents };
}

function openListener(listener: Listener, gateway: Gateway, objects: GatewayObjects): OpenListener {
  const entry = entryPointOf(listener);
  const found = entry === "https" ? certificatesOf(listener, gateway, objects) : [];
  const certificateFault = "reason" in found ? found : undefined;
  const isOpen = typeof entry === "string" && !certificateFault && takesHttpRoutes(listener);
  const field = findClosingListenerField(gateway, listener);
  const closure = field === undefined ? undefined : closedBy(field);
  return {
    listener,
    isClosed: closure !== undefined,
    entry: isOpen ? entry : undefined,
    certificates: "reason" in found ? [] : found,
    planned: {
      name: listener.name,
      fault: typeof entry === "string" ? closure : entry,
      referenceFault: certificateFault ?? findKindFault(listener),
      takesHttpRoutes: takesHttpRoutes(listener),
      isProgrammed: isOpen && !closure,
      attachedRoutes: 0,
    },
  };
}

/** The listeners that accept the route, or the reason why none does. */
function findAcceptingListeners(
  route: HTTPRoute,
  { sectionName, port }: ParentReference,
  {
    gateway,
    listeners,
  }: { readonly gateway: Gateway; readonly listeners: readonly OpenListener[] },
  { namespaceOf }: GatewayObjects,
): readonly OpenListener[] | ConditionFault {
  const named = listeners.filter(
    ({ listener }) =>
      (sectionName === undefined || listener.name === sectionName) &&
      (port === undefined || listener.port === port),
  );
  if (named.length === 0)
    return { reason: "NoMatchingParent", message: "the gateway has no such listener" };
  const namespace = namespaceOf(route.metadata.namespace ?? "");
  const allowed = named.filter(({ listener }) => allowsRoutesFrom(listener, gateway, namespace));
  if (allowed.length === 0)
    return {
      reason: "NotAllowedByListeners",
      message: "no listener accepts routes of this kind and namespace",
    };
  const met = allowed.filter(({ listener }) => hostsForListener(route, listener).length > 0);
  if (met.length === 0)
    return { reason: "NoMatchingListenerHostname", message: "no listener has a matching hostname" };
  return met;
}

function hostsForListener({ spec }: HTTPRoute, { hostname = "" }: Listener): readonly string[] {
  const own = spec.hostnames && spec.hostnames.length > 0 ? spec.hostnames : [""];
  const common = own.map((host) => intersectHostnames(hostname.toLowerCase(), host.toLowerCase()));
  return common.filter((host) => host !== undefined);
}

function routesForListeners(
  route: HTTPRoute,
  listeners: readonly OpenListener[],
  { backends, mirrors, compile }: Omit<ResolvedBackends, "fault"> & Pick<GatewayObjects, "compile">,
): readonly Route[] {
  const { namespace = "", name } = keyOf(route);
  const createdAt = route.metadata.creationTimestamp ?? "";
  return (route.spec.rules ?? []).flatMap((rule, index) => {
    const action =
      hasUnknownFilter(rule) || findClosingRuleField(route, rule) !== undefined
        ? CLOSED
        : actionOf(rule, {
            backends: backends[index] ?? [],
            mirrors: mirrors[index] ?? [],
          });
    const origin = { namespace, name, createdAt, index };
    return listeners.flatMap(({ listener, entry, isClosed }) =>
      entry === undefined
        ? []
        : hostsForListener(route, listener).flatMap((host) =>
            matchesOf(rule, compile).map((match): Route => ({
              entries: [entry],
              host,
              star: "any labels",
              match,
              action: isClosed ? CLOSED : action,
              cors: gatewayCorsPolicy(rule),
              origin,
            })),
          ),
    );
  });
}

interface ResolvedBackends {
  /** Backends per rule. */
  readonly backends: readonly (readonly Backend[])[];
  readonly mirrors: readonly (readonly Mirror[])[];
  readonly fault: ConditionFault | undefined;
}

function backendsOf(route: HTTPRoute, objects: GatewayObjects): ResolvedBackends {
  let fault: ConditionFault | undefined;
  const resolve = (reference: BackendObjectReference): ServicePortKey | undefined => {
    const own = findBackendFault(reference, route, objects);
    fault ??= own;
    const { name, port = 0, namespace = namespaceOf(route) } = reference;
    return own ? undefined : { namespace, name, port };
  };
  // A mirror that does not exist gets no copies. The request itself is not affected.
  const mirrorsOf = (filters: readonly HTTPRouteFilter[]): readonly Mirror[] =>
    filters.flatMap(({ requestMirror }) => {
      const service = requestMirror && resolve(requestMirror.backendRef);
      return service ? { service, share: mirrorFractionOf(requestMirror) } : [];
    });
  const { rules = [] } = route.spec;
  const backends = rules.map(({ backendRefs = [] }) =>
    backendRefs.map((reference): Backend => {
      const { weight = 1, filters = [] } = reference;
      return {
        service: resolve(reference),
        weight,
        ...routeFiltersOf(filters, mirrorsOf(filters)),
      };
    }),
  );
  return { backends, mirrors: rules.map(({ filters = [] }) => mirrorsOf(filters)), fault };
}

function mirrorFractionOf({ percent = 100, fraction }: HTTPRequestMirrorFilter): number {
  return fraction ? fraction.numerator / (fraction.denominator ?? 100) : percent / 100;
}

function findBackendFault(
  { group = "", kind = "Service", name, namespace: other, port }: BackendObjectReference,
  route: HTTPRoute,
  { grants, serviceOf, tlsPolicies = [] }: GatewayObjects,
): ConditionFault | undefined {
  const own = namespaceOf(route);
  const namespace = other ?? own;
  if (group !== "" || kind !== "Service")
    return { reason: "InvalidKind", message: `backends are services, not ${kind}` };
  const target = { group, kind, namespace, name };
  if (!isReferenceGranted({ kind: HTTP_ROUTES.kind, namespace: own }, target, grants))
    return refNotPermitted(`the service ${namespace}/${name}`);
  const service = serviceOf(`${namespace}/${name}`);
  if (!service)
    return { reason: "BackendNotFound", message: `there is no service ${namespace}/${name}` };
  if (service.spec?.type === "ExternalName") {
    // The specification advises against external names, because they would let a route's author
    // reach everything that the gateway can reach.
    const message = `the service ${namespace}/${name} has the type ExternalName`;
    return { reason: "InvalidKind", message };
  }
  const { appProtocol, name: portName } =
    service.spec?.ports?.find((one) => one.port === port) ?? {};
  const policy = tlsPolicies.find((one) => isPolicyOf(one, target, portName));
  const protection = policy
    ? `the BackendTLSPolicy ${policy.metadata.name}`
    : findProtectingAnnotation(service.metadata);
  if (protection !== undefined) {
    const message = `the service ${namespace}/${name} gets no requests, because Sagong cannot apply ${protection}: remove it, or use another gateway class`;
    return { reason: "UnsupportedProtocol", message };
  }
  if (backendProtocolOf(appProtocol)) return undefined;
  const message = `the port ${port} of ${namespace}/${name} has the protocol ${appProtocol}`;
  return { reason: "UnsupportedProtocol", message };
}

function isPolicyOf(
  { metadata, spec }: BackendTlsPolicy,
  service: { readonly namespace: string; readonly name: string },
  portName: string | undefined,
): boolean {
  if (metadata.namespace !== service.namespace) return false;
  return (spec?.targetRefs ?? []).some(
    ({ kind, name, sectionName = portName }) =>
      kind === "Service" && name === service.name && sectionName === portName,
  );
}

function certificatesOf(
  { tls, hostname = "" }: Listener,
  gateway: Gateway,
  { grants, secretOf, findCertificateError }: GatewayObjects,
): readonly CertificateBinding[] | ConditionFault {
  const own = namespaceOf(gateway);
  const uses: CertificateBinding[] = [];
  for (const { group = "", kind = "Secret", name, namespace = own } of tls?.certificateRefs ?? []) {
    const secret = `${namespace}/${name}`;
    if (
      !isReferenceGranted(
        { kind: GATEWAYS.kind, namespace: own },
        { group, kind, namespace, name },
        grants,
      )
    )
      return refNotPermitted(`the secret ${secret}`);
    const object = group === "" && kind === "Secret" ? secretOf(secret) : undefined;
    if (!object)
      return { reason: "InvalidCertificateRef", message: `there is no TLS secret ${secret}` };
    const error = findCertificateError(object);
    if (error !== undefined) {
      const message = `the secret ${secret} has no usable certificate and key: ${error}`;
      return { reason: "InvalidCertificateRef", message };
    }
    const host = hostname.toLowerCase();
    // A listener without a host takes every name, and its wildcard takes any number of labels.
    const fallbackSuffix = host === "" || host.startsWith("*") ? host.slice(1) : undefined;
    uses.push({ hosts: [host], secret, fallbackSuffix });
  }
  if (uses.length > 0) return uses;
  return { reason: "InvalidCertificateRef", message: "HTTPS needs a certificate" };
}

function refNotPermitted(what: string): ConditionFault {
  return {
    reason: "RefNotPermitted",
    message: `no ReferenceGrant allows the reference to ${what}`,
  };
}

function namespaceOf({ metadata }: KubeObject): string {
  return metadata.namespace ?? "";
}
