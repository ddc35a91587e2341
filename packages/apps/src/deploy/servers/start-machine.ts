/** Makes an installed server the first machine of a cluster, or joins it to one. */
import { isIP } from "node:net";
import { ifFound, NODES, SECRETS } from "@sagong/api";
import { hostAndPort } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { BOOTSTRAP_NAMESPACE, bootstrapSecretName } from "@sagong/client/pki";
import { CommandError } from "@sagong/client/session";
import { newBootstrapToken, tokenSecret } from "@sagong/orchestrator/joining";
import { CONTROL_PLANE_LABEL, FIREWALL_ALLOW } from "@sagong/orchestrator/parts";
import { hasArrived, suggestFirewallRule, tryPorts } from "./blocked-ports.ts";
import { API_PORT } from "./open-api-tunnel.ts";
import type { PlannedServer } from "./plan-servers.ts";
import { provePodPath } from "./prove-path.ts";
import { type ReachedCluster, type ServerContext, withAdminCalls } from "./reach-cluster.ts";
import { routeScript, startServiceScript, TOKEN_FILE, WAIT_UNTIL_READY } from "./server-scripts.ts";
import type { SshConnection } from "./ssh-connection.ts";

export interface StartedServer extends PlannedServer {
  /** Flags about the firewall and encryption. */
  readonly flags: readonly string[];
}

const MACHINE_FLAGS = ["--host-processes=never", "--public-ports", "--skip-token-print"];
const PEER_PORT = 2380;
const MEMBER_PORTS = [API_PORT, 2379, PEER_PORT, 10_250];
/** The token stays this long if the command is interrupted. */
const TOKEN_MS = 15 * 60_000;

export async function initMachine(
  ssh: SshConnection,
  { name, address, flags }: StartedServer,
): Promise<void> {
  const place = address === undefined ? [] : [`--advertise-address=${address}`];
  const script = startServiceScript([
    "init",
    `--node-name=${name}`,
    ...place,
    ...MACHINE_FLAGS,
    ...flags,
  ]);
  await ssh.runScript("create the service", script, { changes: true });
  await waitForMachine(ssh);
}

export async function joinMachine(
  server: StartedServer,
  cluster: ReachedCluster,
  { pool, io }: ServerContext,
): Promise<void> {
  const ssh = await pool.connect(server.destination);
  const address = server.address ?? (await findOwnAddress(ssh, cluster.address));
  await setAdmission({ address, isAdmitted: true }, cluster, io);
  await checkNetwork(ssh, address, cluster, pool).catch(async (error: unknown) => {
    await setAdmission({ address, isAdmitted: false }, cluster, io);
    throw error;
  });
  // The service keeps trying to join after an interruption, so the admission now stays until the end.
  const token = newBootstrapToken();
  const options = { isForControlPlane: true, ttlMs: TOKEN_MS, description: `for ${server.name}` };
  await withAdminCalls(cluster, io, async (calls) => {
    await calls.create(SECRETS, tokenSecret(token, { ...options, nowMs: realClock().wallMs() }));
  });
  const words = [
    "join",
    hostAndPort(cluster.address, API_PORT),
    "--control-plane",
    `--token-file=${TOKEN_FILE}`,
    `--discovery-token-ca-cert-hash=${cluster.caHash}`,
    `--node-name=${server.name}`,
    `--address=${address}`,
    ...MACHINE_FLAGS,
    ...server.flags,
  ];
  await ssh.runScript("create the service", startServiceScript(words, token), { changes: true });
  await waitForMachine(ssh);
  const key = { namespace: BOOTSTRAP_NAMESPACE, name: bootstrapSecretName(token) ?? "" };
  await withAdminCalls(cluster, io, (calls) => ifFound(calls.delete(SECRETS, key, {})));
  await setAdmission({ address, isAdmitted: false }, cluster, io);
  await provePodPath(ssh, cluster.ssh);
}

export async function waitForMachine(ssh: SshConnection): Promise<void> {
  await ssh.runScript("start Sagong", WAIT_UNTIL_READY);
}

/** Changes one entry in the firewall's annotation of each server. A node needs no entry. */
export async function setAdmission(
  { address, isAdmitted }: { readonly address: string; readonly isAdmitted: boolean },
  cluster: ReachedCluster,
  io: ServerContext["io"],
): Promise<void> {
  await withAdminCalls(cluster, io, async (calls) => {
    for (const { metadata } of (await calls.list(NODES, { labelSelector: CONTROL_PLANE_LABEL }))
      .items) {
      const entries = metadata?.annotations?.[FIREWALL_ALLOW]?.split(",") ?? [];
      if (entries.includes(address) === isAdmitted) continue;
      const next = isAdmitted ? [...entries, address] : entries.filter((one) => one !== address);
      const patch = { metadata: { annotations: { [FIREWALL_ALLOW]: next.join(",") || null } } };
      await calls.patch(NODES, { name: metadata?.name ?? "" }, { type: "merge", patch });
    }
  });
}

/** The address with which a server reaches `target`. */
async function findOwnAddress(ssh: SshConnection, target: string): Promise<string> {
  const route = await ssh.runScript(`find a route to ${target}`, routeScript(target));
  const address = / src (\S+)/.exec(route)?.[1] ?? "";
  if (isIP(address) !== 0) return address;
  throw new CommandError(
    `${ssh.destination}: its route to ${target} has no source address; name one: ${ssh.destination}=ADDRESS`,
  );
}

/** Checks both directions before the store gets a member that it cannot reach. */
async function checkNetwork(
  ssh: SshConnection,
  address: string,
  cluster: ReachedCluster,
  pool: ServerContext["pool"],
): Promise<void> {
  const members = cluster.nodes.flatMap((node) => node.address ?? []);
  const advise = async (destination: string, own: string): Promise<string> => {
    const sources = [...new Set([address, cluster.address, ...members])].filter(
      (one) => one !== own,
    );
    return `${await suggestFirewallRule(destination, sources, pool)}\nTo use another network, name its address: SERVER=ADDRESS`;
  };
  const results = await tryPorts(ssh, cluster.address, MEMBER_PORTS);
  const closed = results.filter(({ result }) => isIP(result) === 0);
  if (closed.length > 0) {
    const ports = closed.map(({ port, result }) => `${port} (${result})`).join(", ");
    throw new CommandError(
      `${ssh.destination} cannot reach ${cluster.destination} at ${cluster.address}, port ${ports}. ${await advise(cluster.destination, cluster.address)}`,
    );
  }
  // Nothing listens on the new server yet, so a refusal is the expected answer.
  const [{ result } = { result: "" }] = await tryPorts(cluster.ssh, address, [PEER_PORT]);
  if (hasArrived({ result })) return;
  throw new CommandError(
    `${cluster.destination} cannot reach ${ssh.destination} at ${address}, port ${PEER_PORT} (${result}). ${await advise(ssh.destination, address)}`,
  );
}
