/** Groups the pods of a daemon set by the node that they belong to. Pure. */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { compareText } from "@sagong/base";
import { HASH_LABEL, type NodePlacement } from "./placement.ts";
import { nodeNameOf } from "./placement.ts";

export interface NodePods extends NodePlacement {
  readonly name: string;
  /**
   * All pods of the node, oldest first. Pods that are bound to the node come before pods that still
   * wait for the scheduler.
   */
  readonly pods: readonly Stored<Pod>[];
}

/** Groups the pods. The result also contains nodes that have no pod and need none. */
export function podsByNode(
  nodes: readonly Node[],
  pods: readonly Stored<Pod>[],
  placementOn: (node: Node) => NodePlacement,
): readonly NodePods[] {
  const byName = Map.groupBy(pods.toSorted(byAge), (pod) => nodeNameOf(pod) ?? "");
  return nodes.map((node) => {
    const { name = "" } = node.metadata;
    return { name, pods: byName.get(name) ?? [], ...placementOn(node) };
  });
}

export function isUpdated({ metadata }: Pod, hash: string): boolean {
  return metadata.labels?.[HASH_LABEL] === hash;
}

function byAge(a: Stored<Pod>, b: Stored<Pod>): number {
  const time = ({ metadata }: Pod): string => metadata.creationTimestamp ?? "";
  return (
    Number(Boolean(b.spec?.nodeName)) - Number(Boolean(a.spec?.nodeName)) ||
    compareText(time(a), time(b)) ||
    compareText(a.metadata.name, b.metadata.name)
  );
}
