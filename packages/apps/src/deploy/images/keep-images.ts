import { NAMESPACES } from "@sagong/api";
import { KEPT_IMAGES, parseSentImage } from "@sagong/api/extensions";
import type { ObjectSession } from "@sagong/client/objects";

/**
 * Tells the nodes which of a namespace's sent images they must keep: those of all kept releases,
 * including one that is being deployed. Nodes remove the others when a disk fills. References to
 * registries are ignored.
 */
export async function keepImages(
  { calls, namespace: name }: Pick<ObjectSession, "calls" | "namespace">,
  references: Iterable<string>,
): Promise<void> {
  const digests = new Set([...references].flatMap((one) => parseSentImage(one)?.digest ?? []));
  // Users who only use registries may lack the right to change the namespace.
  if (digests.size === 0) return;
  const annotations = { [KEPT_IMAGES]: [...digests].toSorted().join(",") };
  await calls.patch(NAMESPACES, { name }, { type: "merge", patch: { metadata: { annotations } } });
}
