/** Component statuses: the health of the control plane's components. Read-only. */
import type { ComponentStatus } from "../../gen/core-v1.ts";
import { column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";

export const COMPONENT_STATUS: KindDefinition<ComponentStatus> = {
  group: "",
  version: "v1",
  resource: "componentstatuses",
  kind: "ComponentStatus",
  namespaced: false,
  singular: "componentstatus",
  shortNames: ["cs"],
  categories: [],
  verbs: ["get", "list"],
  subresources: [],
  deprecation: "v1 ComponentStatus is deprecated in v1.19+",
  storage: { folder: "componentstatuses", isComputed: true },
  defaults: (component) => component,
  strategy: clientOwnedStrategy<ComponentStatus>(),
  rules: METADATA_ONLY,
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Status", (component) => {
      const { status } = healthOf(component);
      return status === undefined ? "Unknown" : status === "True" ? "Healthy" : "Unhealthy";
    }),
    column("Message", (component) => healthOf(component).message ?? ""),
    column("Error", (component) => healthOf(component).error ?? ""),
  ],
  selectableFields: [],
};

function healthOf({ conditions = [] }: ComponentStatus) {
  const found = conditions.find(({ type }) => type === "Healthy");
  return { status: found?.status, message: found?.message, error: found?.error };
}
