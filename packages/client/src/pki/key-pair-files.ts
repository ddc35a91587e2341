/** Pairs of certificate and key, as files `NAME.crt` and `NAME.key` in a folder. */
import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { replaceSharedFile } from "@sagong/base/real";
import { join } from "node:path";
import { errorText } from "@sagong/base";

export interface KeyPair {
  /** The certificate in PEM format. */
  readonly cert: string;
  readonly key: string;
}

/** An unusable file. The message says what to do. */
export class PkiError extends Error {
  override readonly name: string = "PkiError";
}

export function generateKeys(): Record<"publicKey" | "privateKey", KeyObject> {
  return generateKeyPairSync("ec", { namedCurve: "P-256" });
}

export function keyText(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

export function readKey(dir: string, name: string, pair: KeyPair): KeyObject {
  const path = join(dir, `${name}.key`);
  let key: KeyObject;
  try {
    key = createPrivateKey(pair.key);
  } catch (error) {
    throw unreadableFileError(path, error);
  }
  if (key.asymmetricKeyDetails?.namedCurve === "prime256v1") return key;
  throw unreadableFileError(
    path,
    new Error(`it is of type ${key.asymmetricKeyType}, not ECDSA P-256`),
  );
}

export function readCertificate(dir: string, name: string, pair: KeyPair): X509Certificate {
  try {
    return new X509Certificate(pair.cert);
  } catch (error) {
    throw unreadableFileError(join(dir, `${name}.crt`), error);
  }
}

/** Whether both texts are valid PEM, and the key belongs to the certificate. */
export function isMatchingPair({ cert, key }: KeyPair): boolean {
  try {
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false; // One of the texts is not PEM.
  }
}

function unreadableFileError(path: string, error: unknown): PkiError {
  return new PkiError(
    `Cannot read ${path}: ${errorText(error)}, expected PEM. Restore the file from a copy, or delete it and its counterpart to create a new pair (clients treat a new CA as another cluster)`,
    { cause: error },
  );
}

export function readPair(dir: string, name: string): KeyPair | undefined {
  const [cert, key] = [join(dir, `${name}.crt`), join(dir, `${name}.key`)];
  if (!existsSync(cert) || !existsSync(key)) return undefined;
  return { cert: readFileSync(cert, "utf8"), key: readFileSync(key, "utf8") };
}

/** Writes the certificate last: if it exists, the key exists, too. */
export function writePair(dir: string, name: string, pair: KeyPair): void {
  for (const [file, text, mode] of [
    [`${name}.key`, pair.key, 0o600],
    [`${name}.crt`, pair.cert, 0o644],
  ] as const) {
    writeFile(join(dir, file), text, mode);
  }
}

/** The API server and the process that has started it renew the same files, at the same moments. */
export function writeFile(path: string, text: string, mode: number): void {
  replaceSharedFile(path, text, mode);
}
