/** Gateway classes: which controller serves the gateways of a class. */
import type { GatewayClass } from "../../gen/gateway-v1.ts";
import { GATEWAY_CLASSES } from "../../resources.ts";
import { AGE, column, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { conditionText, pendingConditions } from "./conditions.ts";

const CONTROLLER =
  /^[a-z\d]([-a-z\d]*[a-z\d])?(\.[a-z\d]([-a-z\d]*[a-z\d])?)*\/[\w/\-.~%!$&'()*+,;=:]+$/;

export const GATEWAY_CLASS: KindDefinition<GatewayClass> = {
  ...GATEWAY_CLASSES,
  singular: "gatewayclass",
  shortNames: ["gc"],
  categories: ["gateway-api"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(GATEWAY_CLASSES)],
  storage: { folder: "gateway.networking.k8s.io/gatewayclasses" },
  defaults: (gatewayClass) => gatewayClass,
  strategy: workloadStrategy<GatewayClass>({ conditions: pendingConditions("Accepted") }),
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ spec }, errors) => {
      const at = "spec.controllerName";
      const name = spec?.controllerName ?? "";
      if (name === "") errors.required(at);
      else if (!CONTROLLER.test(name))
        errors.invalid(at, name, 'must be a domain-prefixed path (such as "acme.io/foo")');
    },
    update: ({ spec }, before, errors) => {
      if (spec?.controllerName !== before.spec?.controllerName)
        errors.invalid("spec.controllerName", spec?.controllerName, "Value is immutable");
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Controller", ({ spec }) => spec.controllerName),
    column("Accepted", ({ status: now }) => conditionText(now?.conditions, "Accepted")),
    AGE,
    wideColumn("Description", ({ spec }) => spec.description ?? ""),
  ],
  selectableFields: [],
};
