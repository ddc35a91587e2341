/** Builds the status of gateways and routes from a plan. */
import { HTTP_ROUTES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Gateway, GatewayClass, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Condition } from "@sagong/api/gen/meta-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import type { PlannedListener, PlannedParent } from "./gateway-routes.ts";
import type { ConditionFault } from "./listeners.ts";
import { findIgnoredGatewayFields, findIgnoredRouteFields } from "./unsupported-fields.ts";

export interface ConditionContext {
  readonly nowText: string;
  readonly generation: number | undefined;
}

export function gatewayClassStatus(
  { metadata: { generation }, spec, status }: GatewayClass,
  nowText: string,
): GatewayClass["status"] {
  const ignored = spec.parametersRef ? ["spec.parametersRef"] : [];
  const accepted = withIgnoredFields(condition("Accepted", undefined), ignored);
  return {
    ...status,
    conditions: mergeConditions(status?.conditions, { nowText, generation }, [accepted]),
  };
}

export function gatewayStatus(
  gateway: Gateway,
  listeners: readonly PlannedListener[],
  { nowText, addresses }: { readonly nowText: string; readonly addresses: readonly string[] },
): Gateway["status"] {
  const before = gateway.status;
  const context = { nowText, generation: gateway.metadata.generation };
  const broken = listeners.find(({ fault }) => fault);
  const isOpen = listeners.some(({ isProgrammed }) => isProgrammed);
  const invalid = { reason: "ListenersNotValid", message: broken?.fault?.message ?? "" };
  const closed = { reason: "Invalid", message: "no listener accepts requests" };
  const accepted =
    isOpen && broken
      ? { ...condition("Accepted", undefined), ...invalid }
      : condition("Accepted", broken && invalid);
  return {
    addresses: addresses.map((value) => ({
      type: /^[\d.]+$|:/.test(value) ? "IPAddress" : "Hostname",
      value,
    })),
    conditions: mergeConditions(before?.conditions, context, [
      withIgnoredFields(accepted, findIgnoredGatewayFields(gateway)),
      condition("Programmed", isOpen ? undefined : closed),
    ]),
    listeners: listeners.map((listener) => ({
      name: listener.name,
      attachedRoutes: listener.attachedRoutes,
      supportedKinds: listener.takesHttpRoutes
        ? [{ group: HTTP_ROUTES.group, kind: HTTP_ROUTES.kind }]
        : [],
      conditions: mergeConditions(
        before?.listeners?.find(({ name }) => name === listener.name)?.conditions,
        context,
        [
          condition("Accepted", listener.fault),
          condition("Programmed", listener.isProgrammed ? undefined : { ...closed, message: "" }),
          condition("ResolvedRefs", listener.referenceFault),
        ],
      ),
    })),
  };
}

/** The route's status. Entries of other controllers are kept. */
export function routeStatus(
  route: HTTPRoute,
  parents: readonly PlannedParent[],
  nowText: string,
): NonNullable<HTTPRoute["status"]> {
  const { generation } = route.metadata;
  const ignored = findIgnoredRouteFields(route);
  const [own, others] = [true, false].map((isOwn) =>
    (route.status?.parents ?? []).filter(
      (one) => (one.controllerName === CONTROLLER_NAME) === isOwn,
    ),
  );
  return {
    parents: [
      ...(others ?? []),
      ...parents.map(({ parentRef, fault, referenceFault }) => ({
        parentRef,
        controllerName: CONTROLLER_NAME,
        conditions: mergeConditions(
          own?.find((one) => equalTrees(one.parentRef, parentRef))?.conditions,
          { nowText, generation },
          [
            withIgnoredFields(condition("Accepted", fault), ignored),
            condition("ResolvedRefs", referenceFault),
          ],
        ),
      })),
    ],
  };
}

type NewCondition = Pick<Condition, "message" | "reason" | "status" | "type">;

function condition(type: string, fault: ConditionFault | undefined): NewCondition {
  return fault
    ? { type, status: "False", ...fault }
    : { type, status: "True", reason: type, message: "" };
}

function withIgnoredFields(accepted: NewCondition, fields: readonly string[]): NewCondition {
  if (fields.length === 0) return accepted;
  const note = `these fields have no effect: ${fields.join(", ")}`;
  return { ...accepted, message: accepted.message ? `${accepted.message}; ${note}` : note };
}

/** Merges conditions. The transition time only changes with the status. */
function mergeConditions(
  before: readonly Condition[] = [],
  { nowText, generation }: ConditionContext,
  now: readonly NewCondition[],
): readonly Condition[] {
  return now.map((one) => {
    const old = before.find(({ type }) => type === one.type);
    const isSame = old?.status === one.status;
    return {
      ...one,
      lastTransitionTime: isSame ? old.lastTransitionTime : nowText,
      ...(generation === undefined ? {} : { observedGeneration: generation }),
    };
  });
}
