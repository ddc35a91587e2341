/** `--public-ports`: the ingress also answers at ports 80 and 443 of the machine. */
import { networkInterfaces } from "node:os";
import { hasCode } from "@sagong/base";
import { isPortFree } from "./check-ports.ts";
import { readRecord, writeRecord } from "./cluster-record.ts";
import { type ClusterLayout, HOST } from "./layout.ts";
import { ClusterError } from "./options.ts";

/**
 * Adds the public ports to a layout, and records the choice for later starts. `wanted` is undefined
 * if the command has no flag. The caller must hold the folder's lock.
 */
export async function applyPublicPorts(
  layout: ClusterLayout,
  wanted: boolean | undefined,
): Promise<ClusterLayout> {
  const record = readRecord(layout.dataDir);
  const isPublic = wanted ?? record?.publicPorts ?? false;
  if (isPublic) await requireLowPorts(layout);
  if (record && isPublic !== (record.publicPorts ?? false))
    writeRecord(layout.dataDir, { ...record, publicPorts: isPublic || undefined });
  return isPublic ? { ...layout, publicHosts: publicHostsOf(layout) } : layout;
}

async function requireLowPorts({ isInNamespace }: ClusterLayout): Promise<void> {
  const refusal = "Cannot open ports 80 and 443 (--public-ports)";
  const advice = "start as root, or with --no-public-ports";
  if (isInNamespace)
    throw new ClusterError(
      `${refusal}: with pod networks this needs root; ${advice}, or create the cluster with --network=host`,
    );
  try {
    await isPortFree(80); // A port in use only causes a warning.
  } catch (error) {
    if (!hasCode(error, "EACCES")) throw error;
    throw new ClusterError(`${refusal}: this user may not use ports below 1024; ${advice}`);
  }
}

/**
 * Returns wildcard addresses if possible. They would take ports 80 and 443 from pods on the
 * machine's network, and from the userspace proxy. Such clusters get the machine's current addresses.
 */
function publicHostsOf({ podIps, proxyMode }: ClusterLayout): readonly string[] {
  const interfaces = Object.entries(networkInterfaces());
  const all = interfaces.flatMap(([name, addresses = []]) =>
    name.startsWith("sagong") ? [] : addresses,
  );
  if (podIps !== undefined && proxyMode !== "userspace")
    return all.some(({ family }) => family === "IPv6") ? ["0.0.0.0", "::"] : ["0.0.0.0"];
  const outer = all.filter(({ internal, scopeid = 0 }) => !internal && scopeid === 0);
  return [HOST, ...outer.map(({ address }) => address)];
}
