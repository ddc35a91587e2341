/** Nodes for a copy by a user who may not read them: those that the user's pods name. Pure. */
import type { Node, Pod } from "@sagong/api/gen/core-v1";

/** Each node is ready, and has the labels that the selectors of its pods prove. */
export function standInNodes(pods: readonly Pod[]): readonly Node[] {
  const labels = new Map<string, Readonly<Record<string, string>>>();
  for (const { spec } of pods) {
    if (spec?.nodeName)
      labels.set(spec.nodeName, { ...labels.get(spec.nodeName), ...spec.nodeSelector });
  }
  return [...labels].map(([name, known]) => ({
    metadata: { name, uid: `stand-in-${name}`, labels: known },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  }));
}
