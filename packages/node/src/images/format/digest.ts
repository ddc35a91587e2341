/** Content addresses: `sha256:` or `sha512:` with the hash in lower-case hexadecimal (OCI image spec, descriptor.md). */
import { createHash, type Hash } from "node:crypto";
import { ImageError } from "../image-error.ts";

export type Digest = string;

const FORM = /^(?:sha256:[a-f\d]{64}|sha512:[a-f\d]{128})$/;

export function isDigest(text: string): boolean {
  return FORM.test(text);
}

/** Throws unless `text` is a valid digest. A valid digest is safe to use as a file name below `blobs/`. */
export function checkDigest(text: unknown, field: string): Digest {
  if (typeof text === "string" && isDigest(text)) return text;
  throw new ImageError(
    "invalid",
    `${field} is ${JSON.stringify(text)}, expected sha256: and 64 hexadecimal digits`,
  );
}

export function hashFor(digest: Digest | undefined): Hash {
  return createHash(digest?.startsWith("sha512:") ? "sha512" : "sha256");
}

export function digestOf(bytes: Uint8Array, like?: Digest): Digest {
  return digestText(hashFor(like).update(bytes), like);
}

/** Returns the digest and finalizes the hash. */
export function digestText(hash: Hash, like?: Digest): Digest {
  return `${like?.startsWith("sha512:") ? "sha512" : "sha256"}:${hash.digest("hex")}`;
}

/** The first 12 hexadecimal digits, as shown to people. */
export function shortDigest(digest: Digest): string {
  return digest.slice(digest.indexOf(":") + 1).slice(0, 12);
}
