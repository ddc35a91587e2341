/**
 * The address at which this machine is reached by other machines and by pods that have their own
 * network.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { envWithToolPath } from "@sagong/base/real";
import { ClusterError } from "./options.ts";

/**
 * Returns `wanted` if this machine has that address. Default: the address of the default route.
 * Throws `ClusterError`.
 */
export function machineAddress(wanted: string | undefined): string {
  if (wanted !== undefined) {
    if (hasAddress(wanted)) return wanted;
    throw new ClusterError(
      `--advertise-address ${wanted}: expected an address of this machine that pods can reach; available: ${availableAddresses()}`,
    );
  }
  const address = defaultAddress();
  if (address !== undefined) return address;
  const known = externalAddresses().map((one) => one.address);
  const remedy =
    known.length === 0
      ? "it has only loopback addresses; connect it to a network, or start a cluster for this machine alone with `sagong start`"
      : `set --advertise-address to the one that other machines can reach: ${known.join(", ")}`;
  throw new ClusterError(
    `Cannot choose an address for this machine: it has no default route; ${remedy}`,
  );
}

export function hasAddress(wanted: string): boolean {
  return externalAddresses().some(({ address }) => address === wanted);
}

/**
 * Like `hasAddress`, but also true if the interface has no link, because local programs can still
 * reach the address.
 */
export function isAssigned(address: string): boolean {
  if (hasAddress(address)) return true;
  const words = ["-oneline", "address", "show", "to", address];
  const { status, stdout } = spawnSync("ip", words, { encoding: "utf8", env: envWithToolPath() });
  return status !== 0 || stdout !== ""; // Only a clear answer counts as a loss.
}

/** This machine's addresses, for a message. */
export function availableAddresses(): string {
  return (
    externalAddresses()
      .map(({ address }) => address)
      .join(", ") || "only loopback addresses"
  );
}

/** This machine's address on its default route. Undefined if it has no default route. */
export function defaultAddress(): string | undefined {
  const outer = externalAddresses();
  for (const family of ["IPv4", "IPv6"] as const) {
    const device = defaultDevice(family);
    const found = outer.find((one) => one.name === device && one.family === family);
    if (found) return found.address;
  }
  return undefined;
}

/**
 * Returns the `ranges` to which this machine has no route. Local programs cannot connect to such a
 * range, because the kernel refuses the connection before the packet filter can redirect it to a
 * pod. `entrance` is a command prefix that enters another network namespace.
 */
export function findUnroutedRanges(
  ranges: readonly string[],
  entrance: readonly string[] = [],
): readonly string[] {
  const isUnrouted = (address: string): boolean => {
    const [program, ...words] = [...entrance, "ip", "route", "get", address];
    const { status, stderr } = spawnSync(program, words, {
      encoding: "utf8",
      env: envWithToolPath(),
    });
    return status !== 0 && stderr.includes("unreachable");
  };
  // Where IPv6 is off, even its loopback address has no route, and none can be added.
  const possible = isUnrouted("::1") ? ranges.filter((range) => !range.includes(":")) : ranges;
  return possible.filter((range) => isUnrouted(range.replace(/\/.*/, "")));
}

/** This machine's addresses that other machines and pods may reach. */
function externalAddresses(): readonly {
  readonly name: string;
  readonly address: string;
  readonly family: "IPv4" | "IPv6";
}[] {
  return Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
    all
      .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"))
      .map(({ address, family }) => ({ name, address, family })),
  );
}

/** Network device of the default route; undefined if there is no default route. */
function defaultDevice(family: "IPv4" | "IPv6"): string | undefined {
  const words = [family === "IPv4" ? "-4" : "-6", "-json", "route", "show", "default"];
  const said = execFileSync("ip", words, { encoding: "utf8", env: envWithToolPath() });
  // The JSON format is defined by iproute2.
  const routes = JSON.parse(said || "[]") as readonly {
    readonly dev?: string;
  }[];
  return routes[0]?.dev;
}
