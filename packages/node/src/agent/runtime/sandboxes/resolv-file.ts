/** A pod's own /etc/resolv.conf, stored in its sandbox's folder. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DnsConfig } from "../model/pod-sandbox.ts";
import { resolvConfText } from "./resolv-conf.ts";

const RESOLV_CONF = "resolv.conf";

/** Writes the file to the sandbox's folder, where `resolvConfOf` finds it. */
export function writeResolvConf(folder: string, dns: DnsConfig | undefined): void {
  if (dns) writeFileSync(join(folder, RESOLV_CONF), resolvConfText(dns), { mode: 0o644 });
}

export function resolvConfOf(folder: string): string | undefined {
  const path = join(folder, RESOLV_CONF);
  return existsSync(path) ? path : undefined;
}
