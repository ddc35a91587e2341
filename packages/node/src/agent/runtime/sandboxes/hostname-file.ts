/** A pod's own /etc/hostname, stored in its sandbox's folder. */
import { existsSync, writeFileSync } from "node:fs";
import { hostname as machineName } from "node:os";
import { join } from "node:path";

const HOSTNAME = "hostname.txt";

/** A pod without its own host name gets the machine's host name. */
export function writeHostnameFile(folder: string, hostname: string | undefined): void {
  writeFileSync(join(folder, HOSTNAME), `${hostname ?? machineName()}\n`, { mode: 0o644 });
}

/** Undefined for a sandbox that an earlier release has created. */
export function hostnameFileOf(folder: string): string | undefined {
  const path = join(folder, HOSTNAME);
  return existsSync(path) ? path : undefined;
}
