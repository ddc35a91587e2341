import { tolerates } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { FilterPlugin, Refusal } from "../framework/plugin.ts";

const TAINT = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
const REFUSAL: Refusal = { reasons: ["node(s) were unschedulable"], resolvable: false };

/**
 * Refuses cordoned nodes (spec.unschedulable), unless the pod tolerates the taint with the same
 * name.
 */
export const nodeUnschedulable: FilterPlugin = {
  name: "NodeUnschedulable",
  helpedBy: ["node-added", "node-unschedulable"],
  isLocal: true,
  sign: ({ pod }) => writeJson(pod.spec?.tolerations ?? []),
  helps: (_pod, { node }) => node?.node.spec?.unschedulable !== true,
  filter: ({ pod }) =>
    tolerates(pod, TAINT)
      ? undefined
      : ({ node }) => (node.spec?.unschedulable === true ? REFUSAL : undefined),
};
