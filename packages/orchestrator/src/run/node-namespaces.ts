/**
 * Namespaces for nodes that run container images. Such a node needs root, or a user namespace in
 * which its user is root.
 */
import {
  whyOciUnavailable,
  userNamespacePrefix,
  whyUserNamespaceUnavailable,
} from "@sagong/node/runtime";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";

/** Throws `ClusterError` if images were requested but cannot run on this machine. */
export function requireImages(
  { kind }: ClusterLayout["containerRuntime"],
  place: { readonly isSingle: boolean },
): void {
  const why = kind === "oci" ? missingForImages(place) : undefined;
  if (why === undefined) return;
  throw new ClusterError(`Cannot run containers from images (--container-runtime=oci): ${why}`);
}

/**
 * Returns the reason why this user cannot run images on this machine. Nodes in processes of their
 * own can use a user namespace.
 */
export function missingForImages({ isSingle }: { readonly isSingle: boolean }): string | undefined {
  const obstacle = whyOciUnavailable();
  return obstacle === undefined || isSingle ? obstacle : whyUserNamespaceUnavailable();
}

/** Command prefix for a component; empty if it needs none. */
export function namespaceCommandPrefix(
  { containerRuntime, nodes }: Pick<ClusterLayout, "containerRuntime" | "nodes">,
  part: string,
): readonly string[] {
  const node = nodes.find(({ name }) => name === part);
  const { kind } = containerRuntime;
  if (!node || (kind !== "oci" && kind !== "auto") || whyOciUnavailable() === undefined) return [];
  return whyUserNamespaceUnavailable() === undefined ? userNamespacePrefix(node.dataDir) : [];
}
