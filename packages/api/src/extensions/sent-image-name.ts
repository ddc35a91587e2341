/** The names of images that no registry has. Each belongs to one namespace. Pure. */

/** The first part of a sent image's name. Names below `.alt` never exist in DNS (RFC 9476). */
export const SENT_IMAGES_HOST = "sagong.alt";

export interface SentImage {
  /** Only pods of this namespace may use the image. */
  readonly namespace: string;
  readonly name: string;
  /** Digest of the image's manifest. */
  readonly digest: string;
}

export function sentImageReference({ namespace, name, digest }: SentImage): string {
  return `${SENT_IMAGES_HOST}/${namespace}/${name}@${digest}`;
}

export function isSentImage(reference: string): boolean {
  return reference.startsWith(`${SENT_IMAGES_HOST}/`);
}

/** Undefined unless the text has the form of `sentImageReference()`. */
export function parseSentImage(reference: string): SentImage | undefined {
  const [, namespace, name, digest] = isSentImage(reference) ? (FORM.exec(reference) ?? []) : [];
  return namespace && name && digest ? { namespace, name, digest } : undefined;
}

const FORM = /^[^/]+\/([a-z\d-]+)\/([a-z\d._-]+)@(sha256:[a-f\d]{64})$/;

/** The `cause` in the details of an event about an image that a node cannot provide. */
export type SentImageCause =
  | "DiskFull"
  | "OtherNamespace"
  | "NeedsRegistry"
  | "WrongPlatform"
  | "NoHolder"
  | "NoAnsweringHolder";
