/**
 * TaintNodesByCondition taints a new node, so that no pods are placed on it before it is ready. The
 * node lifecycle controller removes the taint. May add to a new node's `spec.taints`.
 */
import type { Node, Taint } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";

const NOT_READY: Taint = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

export const TAINT_NODES_BY_CONDITION: AdmissionPlugin = {
  name: "TaintNodesByCondition",
  operations: ["create"],
  resources: ["nodes"],
  admit: ({ object }) => {
    const node = object as Node; // The plug-in runs only for this resource.
    const taints = node.spec?.taints ?? [];
    const isTainted = taints.some(
      ({ key, effect }) => key === NOT_READY.key && effect === NOT_READY.effect,
    );
    if (isTainted) return node;
    return { ...node, spec: { ...node.spec, taints: [...taints, NOT_READY] } };
  },
};
