/**
 * Claims a cluster's service addresses for one process. Two running clusters with the same
 * addresses would answer each other's clients. To own a range, a process listens on a socket
 * address derived from the range. The kernel therefore frees the range when the process ends.
 */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { hasCode } from "@sagong/base";
import { envWithToolPath } from "@sagong/base/real";
import { readRecord, writeRecord } from "./cluster-record.ts";
import { hostNetwork, type NetworkRecord, OCTETS, podNetwork } from "./network.ts";
import { ClusterError } from "./options.ts";

const PORT = 64_127;
/** One loopback subnet per kind of network. The last octet of an address identifies the range. */
const SUBNETS = { host: "127.0.2", pods: "127.0.3" } as const;

/**
 * Returns the function that releases the addresses. If the addresses are taken, a new cluster gets
 * different ones. For an existing cluster, the call rejects with `ClusterError`.
 */
export async function claimAddresses(dataDir: string, portOffset: number): Promise<() => void> {
  const record = readRecord(dataDir);
  // Folders created by version 0.1.0 share one range, which has no route on this machine.
  if (!record?.network?.isSpread) return () => {};
  const { kind, serviceIps } = record.network;
  const claim = async (network: NetworkRecord): Promise<(() => void) | undefined> =>
    record.hasRun === false && isRouted(network) ? undefined : tryClaimRange(network);
  const own = await claim(record.network);
  if (own) return own;
  const networkOf = kind === "host" ? hostNetwork : podNetwork;
  for (let step = 1; step < OCTETS && record.hasRun === false; step++) {
    const network = networkOf(portOffset + step);
    const release = await claim(network);
    if (!release) continue;
    writeRecord(dataDir, { ...record, network });
    return release;
  }
  throw new ClusterError(
    `Cannot start the cluster in ${dataDir}: another cluster on this machine uses the same service addresses, ${serviceIps}; stop it first`,
  );
}

/** Whether the machine already uses addresses of the ranges, such as for a VPN or another Kubernetes. */
function isRouted({ podIps, serviceIps }: NetworkRecord): boolean {
  if (podIps === undefined) return false;
  return [podIps, serviceIps].some((ranges) => {
    const [ipv4 = ""] = ranges.split(",");
    const words = ["-4", "route", "show", "root", ipv4];
    return Boolean(spawnSync("ip", words, { encoding: "utf8", env: envWithToolPath() }).stdout);
  });
}

/** Undefined if another process has the range. */
async function tryClaimRange({
  kind,
  serviceIps,
}: NetworkRecord): Promise<(() => void) | undefined> {
  const [, octet = "0"] = serviceIps.split(".");
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    server.listen({ host: `${SUBNETS[kind]}.${octet}`, port: PORT, exclusive: true });
    await once(server, "listening");
  } catch (error) {
    if (hasCode(error, "EADDRINUSE")) return undefined;
    // macOS has only one loopback address, so services get no addresses there.
    if (!hasCode(error, "EADDRNOTAVAIL")) throw error;
  }
  return () => void server.close();
}
