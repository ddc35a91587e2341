/**
 * Gives an address to a machine that has no network connection. Pods with their own networks reach
 * the cluster at this address. They cannot use a loopback address, which leads to the pod itself.
 */
import { createHash } from "node:crypto";
import { networkInterfaces } from "node:os";

/** Reserved for documentation (RFC 5737), so no other host uses it. Several interfaces may have it. */
export const OWN_ADDRESS = "192.0.2.1";
/** The kernel allows 15 characters in the name of an interface. */
const MARK_LENGTH = 7;

/** Adds the address for the cluster in `dataDir`, and resolves with it. */
export async function addClusterAddress(dataDir: string): Promise<string> {
  await removeClusterAddress(dataDir); // A killed cluster has left it.
  const { runTool } = await import("@sagong/network/nftables"); // Rarely needed.
  const [name, end] = linkNames(dataDir);
  // Use a veth pair: it counts as running, but a single interface without a device does not.
  await runTool("ip", ["link", "add", name, "up", "type", "veth", "peer", "name", end]);
  await runTool("ip", ["link", "set", end, "up"]);
  await runTool("ip", ["address", "add", `${OWN_ADDRESS}/32`, "dev", name]);
  return OWN_ADDRESS;
}

/** Removes the address. Does nothing if the cluster in `dataDir` has none. */
export async function removeClusterAddress(dataDir: string): Promise<void> {
  const [name] = linkNames(dataDir);
  if (!networkInterfaces()[name]) return;
  const { runTool } = await import("@sagong/network/nftables");
  await runTool("ip", ["link", "delete", name]);
}

function linkNames(dataDir: string): readonly [name: string, end: string] {
  const mark = createHash("sha256").update(dataDir).digest("hex").slice(0, MARK_LENGTH);
  return [`sagong-${mark}a`, `sagong-${mark}b`];
}
