/**
 * Images that `sagong deploy` sends to the nodes, without a registry: the requests to
 * node agents, and the annotation that protects them from garbage collection. Pure.
 */
import { NAMESPACED_IMAGES_HOST, type NamespacedImage } from "@sagong/api/extensions";
import type { Namespace } from "@sagong/api/gen/core-v1";

/**
 * An agent serves `POST /images/ACTION?image=REFERENCE`. Reads use POST too, so that the right
 * `get nodes/proxy`, which monitoring tools have, gives no access to images.
 *
 * - `missing` takes a list of `SentBlob`, and answers with a list of `MissingBlob`.
 * - `write` takes the content of the blob `digest` with `size` bytes, from the byte `offset` on.
 * - `commit` gives the image its name, after all of its blobs were written.
 * - `fetch` gets the image from other nodes if necessary, unpacks it, and answers with `FetchResult`.
 * - `read` answers with the image's blob `digest`, from the byte `offset` on. Nodes may call it.
 */
export const IMAGE_ACTIONS = ["missing", "write", "commit", "fetch", "read"] as const;
export type ImageAction = (typeof IMAGE_ACTIONS)[number];

export function imageActionPath(action: ImageAction): string {
  return `/images/${action}`;
}

/** Undefined unless the path is exactly that of an action. */
export function imageActionOf(path: string): ImageAction | undefined {
  return IMAGE_ACTIONS.find((action) => imageActionPath(action) === path);
}

export interface SentBlob {
  readonly digest: string;
  readonly size: number;
}

export interface MissingBlob extends SentBlob {
  /** Number of bytes that an interrupted upload has left on the node. */
  readonly offset: number;
}

/** The agent sends white space before this document, to show that it is still working. */
export interface FetchResult {
  readonly failure?: string;
}

/** Annotation of a Namespace: the digests of the sent images that nodes must keep, with commas. */
export const KEPT_IMAGES = "sagong.dev/kept-images";

/** Whether nodes must keep the image. A namespace without the annotation keeps all of its images. */
export function isKeptImage(digest: string, { metadata }: Namespace): boolean {
  return metadata.annotations?.[KEPT_IMAGES]?.split(",").includes(digest) ?? true;
}

/**
 * Annotation of a Namespace: `true` lets nodes remove the other sent images before a disk fills.
 * Only servers get it, because the clusters on a developer's computer share one image store.
 */
export const EXPIRE_IMAGES = "sagong.dev/expire-images";

export function isExpiredImage(digest: string, namespace: Namespace): boolean {
  const mayExpire = namespace.metadata.annotations?.[EXPIRE_IMAGES] === "true";
  return mayExpire && !isKeptImage(digest, namespace);
}

export function sentImageReference({ namespace, name, digest }: NamespacedImage): string {
  return `${NAMESPACED_IMAGES_HOST}/${namespace}/${name}@${digest}`;
}

/** The `cause` in the details of an event about an image that a node cannot provide. */
export type SentImageCause =
  | "DiskFull"
  | "OtherNamespace"
  | "NeedsRegistry"
  | "WrongPlatform"
  | "NoHolder"
  | "NoAnsweringHolder";
