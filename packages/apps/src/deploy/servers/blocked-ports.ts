/**
 * Finds firewalls between the servers. A new firewall keeps open connections, so the cluster looks
 * healthy until a server restarts. A port counts as blocked only if the same server answers at
 * another port. Changes nothing.
 */
import { isIP } from "node:net";
import { quoteIfNeeded, shellQuoted } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import type { InspectedServer } from "./plan-servers.ts";
import type { ServerFacts } from "./server-facts.ts";
import type { ServerPool } from "./server-pool.ts";
import { connectScript } from "./server-scripts.ts";
import type { SshConnection } from "./ssh-connection.ts";

export interface Peer {
  readonly name: string;
  readonly address: string;
  readonly destination: string | undefined;
}

/** The store's members, and the node agent. */
const CLUSTER_PORTS = [2380, 10_250];
const OPEN_PORTS = [22, 80, 443];
/** Includes one repetition of the first packet. */
const PROBE_MS = 2_500;

/**
 * Returns one warning for each server that blocks another one. `isThorough` allows a second ssh
 * connection without a sign of trouble.
 */
export async function findBlockedPorts(
  own: InspectedServer,
  { peers, isThorough }: { readonly peers: readonly Peer[]; readonly isThorough: boolean },
  pool: ServerPool,
): Promise<readonly string[]> {
  const { name = "", address = "" } = own.facts.machine ?? {};
  const self = { name, address, destination: own.destination };
  const others = peers.filter((peer) => peer.name !== name);
  const check = async (from: Peer, to: Peer): Promise<readonly string[]> => {
    const ssh = await ifAnswering(pool.connect(from.destination ?? ""));
    const ports = ssh ? await listBlocked(ssh, to.address) : [];
    if (ports.length === 0) return [];
    const sources = [self, ...others].filter((one) => one !== to).map((one) => one.address);
    const cure = await suggestFirewallRule(to.destination, sources, pool);
    return [`a firewall blocks port ${ports.join(", ")} from ${from.name} to ${to.name}. ${cure}`];
  };
  const outward = (await Promise.all(others.map((peer) => check(self, peer)))).flat();
  const witness = others.find(({ destination }) => destination !== undefined);
  const isSuspect = own.facts.firewall !== undefined && (isThorough || outward.length > 0);
  return witness && isSuspect ? [...(await check(witness, self)), ...outward] : outward;
}

/** Says how the server at `destination` admits these addresses. */
export async function suggestFirewallRule(
  destination: string | undefined,
  sources: readonly string[],
  pool: ServerPool,
): Promise<string> {
  if (destination === undefined) return describeFirewallRule({ sources });
  const facts = await ifAnswering(pool.inspect(destination));
  const isRoot = facts && (await pool.connect(destination)).isRoot;
  return describeFirewallRule({ sources, destination, isRoot, firewall: facts?.firewall });
}

/** Pure. The node itself adds the rules for its pods. */
export function describeFirewallRule({
  sources,
  destination = "",
  isRoot,
  firewall,
}: {
  readonly sources: readonly string[];
  readonly destination?: string;
  readonly isRoot?: boolean | undefined;
  readonly firewall?: ServerFacts["firewall"];
}): string {
  const addresses = sources.filter((source) => isIP(source) !== 0);
  if (firewall === undefined)
    return `In the provider's firewall and in the server's own, allow the ports of docs/operate/machines.md#firewall from ${addresses.join(", ")}`;
  const trusted = addresses.map((address) => `--add-source=${address}`).join(" ");
  const commands =
    firewall === "ufw"
      ? addresses.map((address) => `ufw allow from ${address}`)
      : [`firewall-cmd --permanent --zone=trusted ${trusted}`, "firewall-cmd --reload"];
  const line = commands.map((command) => (isRoot ? command : `sudo ${command}`)).join(" && ");
  return `The server runs ${firewall}. To admit the other servers: ssh ${quoteIfNeeded(destination)} ${shellQuoted(line)}`;
}

/** A result is the server's own address, or the code of an error. */
export async function tryPorts(
  ssh: SshConnection,
  address: string,
  ports: readonly number[],
  timeoutMs?: number,
): Promise<readonly { readonly port: string; readonly result: string }[]> {
  const output = await ssh.runScript(`try ${address}`, connectScript(address, ports, timeoutMs));
  return [...output.matchAll(/^(\d+) (\S+)$/gm)].map(([, port = "", result = ""]) => ({
    port,
    result,
  }));
}

/** A refusal comes from a server without a listener, not from its firewall. */
export function hasArrived({ result }: { readonly result: string }): boolean {
  return result === "ECONNREFUSED" || isIP(result) !== 0;
}

async function listBlocked(ssh: SshConnection, address: string): Promise<readonly string[]> {
  const results = await tryPorts(ssh, address, CLUSTER_PORTS, PROBE_MS);
  const silent = results.filter((one) => !hasArrived(one)).map(({ port }) => port);
  if (silent.length === 0) return [];
  const isAlive = (await tryPorts(ssh, address, OPEN_PORTS, PROBE_MS)).some(hasArrived);
  return isAlive ? silent.toSorted((a, b) => Number(a) - Number(b)) : [];
}

/** The warning is also useful without the help of a server that does not answer. */
async function ifAnswering<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}
