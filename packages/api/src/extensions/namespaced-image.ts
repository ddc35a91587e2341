/** Namespaced images: no registry has them, and each belongs to one namespace. Pure. */

/** The first part of a namespaced image's name. Names below `.alt` never exist in DNS (RFC 9476). */
export const NAMESPACED_IMAGES_HOST = "sagong.alt";

export interface NamespacedImage {
  /** Only pods of this namespace may use the image. */
  readonly namespace: string;
  readonly name: string;
  /** Digest of the image's manifest. */
  readonly digest: string;
}

export function isNamespacedImage(reference: string): boolean {
  return reference.startsWith(`${NAMESPACED_IMAGES_HOST}/`);
}

/** Undefined unless the text has the form `sagong.alt/NAMESPACE/NAME@DIGEST`. */
export function parseNamespacedImage(reference: string): NamespacedImage | undefined {
  const [, namespace, name, digest] = isNamespacedImage(reference)
    ? (FORM.exec(reference) ?? [])
    : [];
  return namespace && name && digest ? { namespace, name, digest } : undefined;
}

const FORM = /^[^/]+\/([a-z\d-]+)\/([a-z\d._-]+)@(sha256:[a-f\d]{64})$/;
