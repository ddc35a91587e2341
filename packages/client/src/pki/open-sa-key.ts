/** The key for signing service account tokens: `sa.key`, created at its first use. */
import { createPrivateKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { linkSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasCode } from "@sagong/base";
import { keyText, PkiError, writeFile } from "./key-pair-files.ts";

/**
 * Opens or creates the key. API servers that use the same folder share the key, so they accept each
 * other's tokens. Throws `PkiError` if the file is damaged.
 */
export function openServiceAccountKey(dir: string): KeyObject {
  const path = join(dir, "sa.key");
  const known = read(path);
  if (known !== undefined) return parseKey(known, path);
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const own = `${path}.${process.pid}`;
  // Synced to disk first: otherwise a power failure could leave an empty key.
  writeFile(own, keyText(privateKey), 0o600);
  try {
    // Linking makes the complete file appear at once, and never overwrites another server's key.
    linkSync(own, path);
  } catch (error) {
    if (!hasCode(error, "EEXIST")) throw error;
  } finally {
    rmSync(own);
  }
  return parseKey(read(path) ?? "", path);
}

/** A damaged key is not replaced, because other machines of the cluster must have the same one. */
function parseKey(pem: string, path: string): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch (cause) {
    throw new PkiError(
      `Cannot read ${path}: expected a private key in PEM. Copy the file from another machine of the control plane or from a backup, or delete it to create a new key (existing tokens of service accounts then stop working)`,
      { cause },
    );
  }
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (hasCode(error, "ENOENT")) return undefined;
    throw error;
  }
}
