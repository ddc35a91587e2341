/**
 * The certificate authorities that programs trust by default: Node's and the system's. Companies
 * install their own authorities in the system. The system's authorities are read from the same
 * places as in Go programs (crypto/x509).
 */
import { readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import * as tls from "node:tls";
import { IS_LINUX } from "../platform/platform.ts";
import { tryReadText } from "../try-read-text.ts";
import type { Environment } from "./proxy-choice.ts";

/** Files in which Linux distributions collect all trusted certificates. */
const BUNDLES: readonly string[] = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Returns the certificates as PEM. Reads `SSL_CERT_FILE` and `SSL_CERT_DIR`, which replace the
 * system's files. A file that cannot be read counts as empty, as in Go.
 */
export function readAuthorities(env: Environment): readonly string[] {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folders } = env;
  const texts = (file ? [file] : BUNDLES).map(readText).filter((text) => text !== "");
  const inFolders = (folders?.split(delimiter) ?? []).flatMap(certificateFiles).map(readText);
  // macOS and Windows do not keep the system's certificates in a file.
  const ofSystem = IS_LINUX ? [] : tls.getCACertificates("system");
  const all = [...tls.rootCertificates, ...texts.slice(0, 1), ...inFolders, ...ofSystem];
  return [...new Set(all.flatMap((text) => text.match(CERTIFICATE) ?? []))];
}

function certificateFiles(folder: string): readonly string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return []; // A folder that cannot be read counts as empty, too.
  }
}

function readText(path: string): string {
  return tryReadText(path) ?? "";
}
