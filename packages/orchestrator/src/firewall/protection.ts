/** A machine keeps `--firewall` and `--encrypt`, so that a start without flags does not expose it. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import { ClusterError, type Protection } from "../layout/options.js";
import { removeFirewall } from "./firewall.js";

const FILE = "protection.json";

/** Stores the given settings, and returns them together with those of earlier starts. */
export async function updateProtection(dataDir: string, given: Protection): Promise<Protection> {
  const stored = readProtection(dataDir);
  const protection = {
    firewall: given.firewall ?? stored.firewall,
    firewallAllow: given.firewallAllow ?? stored.firewallAllow,
    encrypt: given.encrypt ?? stored.encrypt,
  };
  if (stored.firewall && !protection.firewall) await removeFirewall();
  const text = JSON.stringify(protection);
  if (text !== JSON.stringify(stored))
    await replaceFileDurably(join(dataDir, FILE), (file) => file.writeFile(text));
  return protection;
}

export function readProtection(dataDir: string): Protection {
  const path = join(dataDir, FILE);
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
  } catch (error) {
    throw new ClusterError(
      `Cannot read ${path}: ${errorText(error)}; delete it, and repeat --firewall and --encrypt`,
    );
  }
}
