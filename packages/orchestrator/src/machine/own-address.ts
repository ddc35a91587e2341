/**
 * Gives an address to a cluster that no other machine joins. Pods with their own networks reach
 * the cluster at this address. They cannot use a loopback address, which leads to the pod itself.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { BRIDGE_PREFIX } from "@sagong/node/runtime";
import { OWN_ADDRESS } from "../layout/network.ts";

/** The kernel allows 15 characters in the name of an interface. */
const MARK_LENGTH = 7;
const TRANSIT_TABLE = "inet sagong_no_transit";
const FORWARDING = {
  ipv4: "/proc/sys/net/ipv4/ip_forward",
  ipv6: "/proc/sys/net/ipv6/conf/all/forwarding",
};

/** Adds the address for the cluster in `dataDir`, and resolves with the address. */
export async function addClusterAddress(dataDir: string): Promise<string> {
  await removeClusterAddress(dataDir); // A killed cluster has left it.
  const { Nftables, runTool } = await import("@sagong/network/nftables"); // Only root needs it.
  const { link, end } = namesOf(dataDir);
  // Use a veth pair: it counts as running, but a single interface without a device does not.
  await runTool("ip", ["link", "add", link, "up", "type", "veth", "peer", "name", end]);
  await runTool("ip", ["link", "set", end, "up"]);
  await runTool("ip", ["address", "add", `${OWN_ADDRESS}/32`, "dev", link]);
  const rules = transitRules();
  if (rules !== "") await new Nftables().run(rules);
  return OWN_ADDRESS;
}

/** Removes the address and its rules. Does nothing if the cluster in `dataDir` has none. */
export async function removeClusterAddress(dataDir: string): Promise<void> {
  const { link } = namesOf(dataDir);
  if (!networkInterfaces()[link]) return;
  const { runTool } = await import("@sagong/network/nftables");
  await runTool("ip", ["link", "delete", link]);
  await endForwarding();
}

export function isClusterLink(name: string): boolean {
  return name.startsWith(BRIDGE_PREFIX) || name.startsWith("sagong-");
}

/** Turns off the forwarding that clusters have turned on, unless a bridge or a cluster still needs it. */
async function endForwarding(): Promise<void> {
  const { Nftables, runTool } = await import("@sagong/network/nftables");
  const bridges = await runTool("ip", ["link", "show", "type", "bridge"]);
  if (bridges !== "" || Object.keys(networkInterfaces()).some(isClusterLink)) return;
  if (!(await runTool("nft", ["list", "tables"])).includes(TRANSIT_TABLE)) return;
  const rules = await runTool("nft", [`list table ${TRANSIT_TABLE}`]);
  for (const [family, path] of Object.entries(FORWARDING))
    if (rules.includes(`nfproto ${family}`)) writeFileSync(path, "0");
  await new Nftables().run(`delete table ${TRANSIT_TABLE}\n`);
}

/**
 * Pods need forwarding, which the CNI plug-ins turn on for the whole machine. A machine that did not
 * forward must not become a router for its neighbours.
 */
function transitRules(): string {
  const families = Object.entries(FORWARDING).filter(
    ([, path]) => existsSync(path) && readFileSync(path, "utf8").trim() === "0",
  );
  const rules = Object.keys(networkInterfaces())
    .filter((name) => name !== "lo" && !isClusterLink(name))
    .flatMap((name) => families.map(([family]) => `iifname "${name}" meta nfproto ${family} drop`));
  if (rules.length === 0) return "";
  return `table ${TRANSIT_TABLE} {
  chain forward {
    type filter hook forward priority filter
    ct state established,related accept
    ct status dnat accept
    oifname "${BRIDGE_PREFIX}*" accept
    ${rules.join("\n    ")}
  }
}
`;
}

function namesOf(dataDir: string): Readonly<Record<"link" | "end", string>> {
  const mark = createHash("sha256").update(dataDir).digest("hex").slice(0, MARK_LENGTH);
  return { link: `sagong-${mark}a`, end: `sagong-${mark}b` };
}
