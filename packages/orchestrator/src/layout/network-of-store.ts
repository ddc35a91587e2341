/**
 * Detects a cluster's service address ranges from the keys in its store. Services keep their
 * addresses for life, so a restored cluster must use the same ranges.
 */
import { parseServiceIps, serviceIpAt } from "@sagong/api";
import {
  dnsServiceIp,
  hostNetwork,
  legacyNetwork,
  type NetworkRecord,
  OCTETS,
  podNetwork,
} from "./network.ts";
import { API_PORT } from "./ports.ts";

/** Prefix of the keys that reserve service addresses. */
const RESERVED = "/registry/ranges/serviceips/";
/** Host number of the service `kubernetes`, which every cluster has. */
const API_HOST = 1;
/**
 * Key under which an API server publishes its port and address. If pods have their own networks,
 * the address is not a loopback address, because pods could not reach it.
 */
const LOCAL_SERVER = /^\/registry\/masterleases\/(\d+)\/127\./;

/**
 * Returns undefined if the store holds no cluster, or if Sagong did not choose the cluster's
 * ranges.
 */
export function networkOfStore(keys: Iterable<string>): NetworkRecord | undefined {
  const networks = new Map<string, NetworkRecord>();
  for (let offset = 0; offset < OCTETS; offset++) {
    for (const network of [hostNetwork(offset), podNetwork(offset)]) {
      const [range] = parseServiceIps(network.serviceIps);
      if (range) networks.set(RESERVED + serviceIpAt(range, API_HOST), network);
    }
  }
  let found: NetworkRecord | undefined;
  let localPort: number | undefined;
  for (const key of keys) {
    found = networks.get(key) ?? found;
    const [, port] = LOCAL_SERVER.exec(key) ?? [];
    if (port !== undefined) localPort = Number(port);
  }
  // Version 0.1.0 gave services the same addresses that the `pods` network kind uses.
  if (found?.kind !== "pods" || localPort === undefined) return found;
  return legacyNetwork(localPort - API_PORT);
}

/**
 * Returns a folder's network after a restore. `found` is the restored store's network. If the
 * folder already uses the same service addresses, it keeps its own record.
 */
export function restoredNetwork(
  own: NetworkRecord | undefined,
  found: NetworkRecord | undefined,
): NetworkRecord | undefined {
  // A backup of version 0.1.0 has the addresses of `pods`, but its nodes have loopback ranges.
  if (own?.kind === "pods" && found?.kind === "host") return found;
  const { serviceIps } = own ?? legacyNetwork(0);
  const isSame = !found || dnsServiceIp(found.serviceIps) === dnsServiceIp(serviceIps);
  return isSame ? own : found;
}
