/** Gateways: entry points for requests from outside. Routes attach to them. */
import type { Gateway, Listener } from "../../gen/gateway-v1.ts";
import { dnsSubdomainError, wildcardError } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import { GATEWAYS } from "../../resources.ts";
import { validatePort } from "../../types/validate-port.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { conditionText, pendingConditions } from "./conditions.ts";

export const GATEWAY: KindDefinition<Gateway> = {
  ...GATEWAYS,
  singular: "gateway",
  shortNames: ["gtw"],
  categories: ["gateway-api"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(GATEWAYS)],
  storage: { folder: "gateway.networking.k8s.io/gateways" },
  defaults: (gateway) =>
    gateway.spec?.listeners
      ? {
          ...gateway,
          spec: { ...gateway.spec, listeners: gateway.spec.listeners.map(applyListenerDefaults) },
        }
      : gateway,
  strategy: workloadStrategy<Gateway>({ conditions: pendingConditions("Accepted", "Programmed") }),
  rules: { ...METADATA_ONLY, anyFinalizer: true, always: validateGateway },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Class", ({ spec }) => spec.gatewayClassName),
    column("Address", ({ status: now }) =>
      (now?.addresses ?? []).map(({ value = "" }) => value).join(","),
    ),
    column("Programmed", ({ status: now }) => conditionText(now?.conditions, "Programmed")),
    AGE,
  ],
  selectableFields: [],
};

function applyListenerDefaults(listener: Listener): Listener {
  const { allowedRoutes, tls } = listener;
  const { from = "Same", ...namespaces } = allowedRoutes?.namespaces ?? {};
  return {
    ...listener,
    allowedRoutes: { ...allowedRoutes, namespaces: { from, ...namespaces } },
    ...(tls
      ? {
          tls: {
            ...tls,
            mode: tls.mode ?? "Terminate",
            ...(tls.certificateRefs
              ? {
                  certificateRefs: tls.certificateRefs.map((one) => ({
                    ...one,
                    group: one.group ?? "",
                    kind: one.kind ?? "Secret",
                  })),
                }
              : {}),
          },
        }
      : {}),
  };
}

const LISTENERS_MAX = 64;

function validateGateway({ spec = {} }: Given<Gateway>, errors: FieldErrors): void {
  const { gatewayClassName, listeners = [] } = spec;
  if (!gatewayClassName) errors.required("spec.gatewayClassName");
  if (listeners.length === 0) errors.required("spec.listeners", "at least one listener");
  if (listeners.length > LISTENERS_MAX)
    errors.tooMany("spec.listeners", listeners.length, LISTENERS_MAX);
  const names = new Set<string | undefined>();
  for (const [i, listener] of listeners.entries()) {
    const at = `spec.listeners[${i}]`;
    if (names.has(listener.name)) errors.duplicate(`${at}.name`, listener.name);
    names.add(listener.name);
    validateListener(listener, at, errors);
  }
}

function validateListener(
  { name, port, protocol, hostname, tls }: Given<Listener>,
  at: string,
  errors: FieldErrors,
): void {
  if (!name) errors.required(`${at}.name`);
  if (!protocol) errors.required(`${at}.protocol`);
  validatePort(port, `${at}.port`, errors);
  if (hostname) validateHostname(hostname, `${at}.hostname`, errors);
  if (tls && (protocol === "HTTP" || protocol === "TCP" || protocol === "UDP"))
    errors.forbidden(`${at}.tls`, `must not be specified for protocol ${protocol}`);
}

export function validateHostname(hostname: string, at: string, errors: FieldErrors): void {
  const error = hostname.includes("*") ? wildcardError(hostname) : dnsSubdomainError(hostname);
  if (error !== undefined) errors.invalid(at, hostname, error);
}
