/**
 * Revoked certificates, for example of machines that were removed. The file `ca.crl` next to each
 * CA lists them, in a format that etcd also reads. Servers check it while they run.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { replaceFile } from "@sagong/base/real";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import type { Clock } from "@sagong/base";
import { readRevokedSerials, writeRevocationList } from "@sagong/rpc/x509";
import { issuerOf } from "./issuer.ts";

export const REVOCATIONS = "ca.crl";

/** Interval at which a server reads the list again. */
const LOOK_MS = 1_000;
const NOBODY: ReadonlySet<string> = new Set();

/**
 * Adds serial numbers to the revocation list of the folder's CA. Creates the list if it does not
 * exist. Throws the system's error.
 */
export function revokeCertificates(
  dir: string,
  serials: readonly string[],
  { clock }: { readonly clock: Clock },
): void {
  const path = join(dir, REVOCATIONS);
  const known = readRevocations(path);
  if (known && serials.every((serial) => known.has(serial))) return;
  const [cert = "", key = ""] = ["ca.crt", "ca.key"].map((file) =>
    readFileSync(join(dir, file), "utf8"),
  );
  const all = [...new Set([...(known ?? []), ...serials])];
  const list = writeRevocationList(all, { atMs: clock.wallMs(), issuer: issuerOf({ cert, key }) });
  replaceFile(path, list);
}

/**
 * Returns a function that checks whether a certificate of the folder's CA is revoked. The list may
 * be up to a second old.
 */
export function followRevocations(
  dir: string,
  { clock }: { readonly clock: Clock },
): (serialNumber: string) => boolean {
  const path = join(dir, REVOCATIONS);
  let revoked = NOBODY;
  let lookedMs = Number.NEGATIVE_INFINITY;
  let seenMs: number | undefined;
  return (serialNumber) => {
    const nowMs = clock.monotonicMs();
    if (nowMs - lookedMs >= LOOK_MS) {
      lookedMs = nowMs;
      const changedMs = statSync(path, { throwIfNoEntry: false })?.ctimeMs;
      if (changedMs !== seenMs) revoked = readRevocations(path) ?? NOBODY;
      seenMs = changedMs;
    }
    return revoked.has(serialNumber);
  };
}

/** Serial numbers of the certificates in these folders, except those of CAs. */
export function certificateSerials(dirs: readonly string[]): readonly string[] {
  return dirs.flatMap((dir) =>
    readdirSync(dir)
      .filter((name) => name.endsWith(".crt") && name !== "ca.crt")
      .map((name) => new X509Certificate(readFileSync(join(dir, name))).serialNumber),
  );
}

/** Undefined if there is no list. */
function readRevocations(path: string): ReadonlySet<string> | undefined {
  if (!statSync(path, { throwIfNoEntry: false })) return undefined;
  return readRevokedSerials(readFileSync(path));
}
