/**
 * Names and comments for nftables objects, which should be readable in the output of `nft list
 * ruleset`.
 */
import { createHash } from "node:crypto";

/**
 * Maximum length of a name. The kernel allows 255 characters, but the output of `nft list` should
 * stay readable.
 */
const NAME_LENGTH_MAX = 100;
const HASH_LENGTH = 12;

/**
 * Name for a chain or set, for example `pod-1f0c9a3b7d2e-default/web`. `kind` is a single word.
 * `key` can be any text, and different keys lead to different names.
 */
export function nftName(kind: string, key: string): string {
  const hash = createHash("sha256").update(key).digest("hex").slice(0, HASH_LENGTH);
  const readable = key.replaceAll(/[^a-zA-Z0-9/._-]/g, "_");
  return `${kind}-${hash}-${readable}`.slice(0, NAME_LENGTH_MAX);
}
