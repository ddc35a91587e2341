/** Recognizes the programs that add a node when a pod fits nowhere. Pure. */
import type { KubeObject } from "@sagong/api";

export type NodeAutoscaler = "Karpenter" | "Cluster Autoscaler";

/** The config map that Cluster Autoscaler writes, even if it runs outside the cluster. */
export const AUTOSCALER_STATUS = { namespace: "kube-system", name: "cluster-autoscaler-status" };

export interface AutoscalerSigns {
  /** The server's resources. Every user may read them. */
  readonly resources: readonly { readonly group: string }[];
  /** The config map `AUTOSCALER_STATUS`, if it exists. */
  readonly status: KubeObject | undefined;
}

export function findNodeAutoscaler(signs: AutoscalerSigns): NodeAutoscaler | undefined {
  if (signs.resources.some(({ group }) => group === "karpenter.sh")) return "Karpenter";
  return signs.status && "Cluster Autoscaler";
}
