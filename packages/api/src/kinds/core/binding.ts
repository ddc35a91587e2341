/** Bindings are the older way to assign a pod to a node. The Binding object has the pod's name. */
import type { Binding } from "../../gen/core-v1.ts";
import { PODS } from "../../resources.ts";
import type { ActionDefinition } from "../kind-definition.ts";

export const BINDING_OF_POD: ActionDefinition<Binding> = {
  group: "",
  version: "v1",
  resource: "bindings",
  kind: "Binding",
  namespaced: true,
  singular: "binding",
  shortNames: [],
  categories: [],
  verbs: ["create"],
  subresources: [],
  actsOn: { resource: PODS, subresource: "binding" },
};
