import { EXPIRE_IMAGES, KEPT_IMAGES } from "@sagong/addons/annotations";
import { NAMESPACES } from "@sagong/api";
import { parseNamespacedImage } from "@sagong/api/extensions";
import type { ObjectSession } from "@sagong/client/objects";

/**
 * Tells the nodes which of a namespace's sent images they must keep: those of all kept releases,
 * including one that is being deployed. Servers remove the others after an idle hour, and other
 * nodes when a disk fills. References to registries are ignored.
 */
export async function keepImages(
  { calls, namespace: name }: Pick<ObjectSession, "calls" | "namespace">,
  references: Iterable<string>,
  { hasServers = false }: { readonly hasServers?: boolean } = {},
): Promise<void> {
  const digests = new Set(
    [...references].flatMap((one) => parseNamespacedImage(one)?.digest ?? []),
  );
  // Users who only use registries may lack the right to change the namespace.
  if (digests.size === 0) return;
  const annotations = {
    [KEPT_IMAGES]: [...digests].toSorted().join(","),
    ...(hasServers && { [EXPIRE_IMAGES]: "true" }),
  };
  await calls.patch(NAMESPACES, { name }, { type: "merge", patch: { metadata: { annotations } } });
}
