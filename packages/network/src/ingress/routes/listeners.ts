/** Decides which requests a gateway's listener accepts, and which routes can attach to it. */
import { GATEWAYS, HTTP_ROUTES } from "@sagong/api";
import type { Namespace } from "@sagong/api/gen/core-v1";
import type { Gateway, Listener, ReferenceGrant } from "@sagong/api/gen/gateway-v1";
import { matchesLabels } from "@sagong/api/selectors";
import type { Entry } from "./route.ts";

export interface ConditionFault {
  readonly reason: string;
  readonly message: string;
}

export interface Reference {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

const ENTRIES: Readonly<Record<string, { readonly port: number; readonly entry: Entry }>> = {
  HTTP: { port: 80, entry: "http" },
  HTTPS: { port: 443, entry: "https" },
};

/** The entry point for a listener. Only the ports of the service `sagong-ingress` are available. */
export function entryPointOf({ protocol, port, tls }: Listener): Entry | ConditionFault {
  const known = ENTRIES[protocol];
  if (!known || tls?.mode === "Passthrough") {
    const message = "the supported protocols are HTTP, and HTTPS with TLS mode Terminate";
    return { reason: "UnsupportedProtocol", message };
  }
  if (port === known.port) return known.entry;
  const message = `${protocol} is supported on port ${known.port} only`;
  return { reason: "PortUnavailable", message };
}

/** The fault of a listener or rule with a field that may restrict access. */
export function closedBy(field: string): ConditionFault {
  const message = `${field} is not supported and may restrict access, so requests are refused`;
  return { reason: "UnsupportedValue", message };
}

/** Whether HTTPRoutes can attach to the listener, by its protocol and its list of kinds. */
export function takesHttpRoutes({ protocol, allowedRoutes }: Listener): boolean {
  const kinds = allowedRoutes?.kinds ?? [];
  return Object.hasOwn(ENTRIES, protocol) && (kinds.length === 0 || kinds.some(isHttpRoute));
}

/** Reports the first route kind of the listener that we do not serve. */
export function findKindFault({ allowedRoutes }: Listener): ConditionFault | undefined {
  const other = allowedRoutes?.kinds?.find((one) => !isHttpRoute(one));
  if (!other) return undefined;
  const { group = HTTP_ROUTES.group, kind } = other;
  const message = `allowedRoutes.kinds has ${kind} of the group "${group}": expected HTTPRoute of "${HTTP_ROUTES.group}"`;
  return { reason: "InvalidRouteKinds", message };
}

function isHttpRoute({
  group = HTTP_ROUTES.group,
  kind,
}: {
  readonly group?: string | undefined;
  readonly kind: string;
}): boolean {
  return group === HTTP_ROUTES.group && kind === HTTP_ROUTES.kind;
}

export function allowsRoutesFrom(
  listener: Listener,
  gateway: Gateway,
  namespace: Namespace | undefined,
): boolean {
  if (!takesHttpRoutes(listener)) return false;
  const { from = "Same", selector = {} } = listener.allowedRoutes?.namespaces ?? {};
  if (from === "All") return true;
  if (from === "Selector") return matchesLabels(selector, namespace?.metadata.labels);
  return from === "Same" && namespace?.metadata.name === gateway.metadata.namespace;
}

/**
 * Returns the hosts that match both the listener and the route, or undefined if there are none. An
 * empty string stands for every host.
 */
export function intersectHostnames(listener: string, route: string): string | undefined {
  if (listener === "" || listener === route) return route;
  if (route === "") return listener;
  if (listener.startsWith("*.") && route.endsWith(listener.slice(1))) return route;
  return route.startsWith("*.") && listener.endsWith(route.slice(1)) ? listener : undefined;
}

/**
 * Whether an object may refer to another one. References within a namespace are always allowed.
 * Others need a ReferenceGrant in the target's namespace.
 */
export function isReferenceGranted(
  from: Pick<Reference, "kind" | "namespace">,
  to: Reference,
  grants: readonly ReferenceGrant[],
): boolean {
  if (from.namespace === to.namespace) return true;
  return grants.some(
    // The real definition does not require `spec`.
    ({ metadata, spec }: Partial<ReferenceGrant>) =>
      metadata?.namespace === to.namespace &&
      spec?.from.some(
        (one) =>
          one.group === GATEWAYS.group &&
          one.kind === from.kind &&
          one.namespace === from.namespace,
      ) &&
      spec.to.some(
        ({ group, kind, name }) =>
          group === to.group && kind === to.kind && (name === undefined || name === to.name),
      ),
  );
}
