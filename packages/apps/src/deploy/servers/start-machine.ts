/** Makes an installed server the first machine of a cluster, or joins it to one. */
import { isIP } from "node:net";
import { ifFound, SECRETS } from "@sagong/api";
import { hostAndPort } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { BOOTSTRAP_NAMESPACE, bootstrapSecretName } from "@sagong/client/pki";
import { CommandError } from "@sagong/client/session";
import { newBootstrapToken, tokenSecret } from "@sagong/orchestrator/joining";
import { API_PORT } from "./open-api-tunnel.js";
import type { PlannedServer } from "./plan-servers.js";
import { type ReachedCluster, type ServerContext, withAdminCalls } from "./reach-cluster.js";
import {
  connectScript,
  startServiceScript,
  TOKEN_FILE,
  WAIT_UNTIL_READY,
} from "./server-scripts.js";
import type { SshConnection } from "./ssh-connection.js";

const MACHINE_FLAGS = ["--host-processes=never", "--public-ports", "--skip-token-print"];
const PEER_PORT = 2380;
const MEMBER_PORTS = [API_PORT, 2379, PEER_PORT, 10_250];
/** The token stays this long if the command is interrupted. */
const TOKEN_MS = 15 * 60_000;

export async function initMachine(
  ssh: SshConnection,
  { name, address }: PlannedServer,
): Promise<void> {
  const place = address === undefined ? [] : [`--advertise-address=${address}`];
  const script = startServiceScript(["init", `--node-name=${name}`, ...place, ...MACHINE_FLAGS]);
  await ssh.runScript("create the service", script, { changes: true });
  await waitForMachine(ssh);
}

export async function joinMachine(
  server: PlannedServer,
  cluster: ReachedCluster,
  { pool, io }: ServerContext,
): Promise<void> {
  const ssh = await pool.connect(server.destination);
  const address = await checkNetwork(ssh, server.address, cluster);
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
  ];
  await ssh.runScript("create the service", startServiceScript(words, token), { changes: true });
  await waitForMachine(ssh);
  const key = { namespace: BOOTSTRAP_NAMESPACE, name: bootstrapSecretName(token) ?? "" };
  await withAdminCalls(cluster, io, (calls) => ifFound(calls.delete(SECRETS, key, {})));
}

export async function waitForMachine(ssh: SshConnection): Promise<void> {
  await ssh.runScript("start Sagong", WAIT_UNTIL_READY);
}

/**
 * Checks both directions before the store gets a member that it cannot reach. Resolves with the new
 * server's address. Default: the one with which it reaches the cluster.
 */
async function checkNetwork(
  ssh: SshConnection,
  wanted: string | undefined,
  cluster: ReachedCluster,
): Promise<string> {
  const advice = `Open the ports of docs/operate/machines.md#firewall between the servers, or name the address of another network: SERVER=ADDRESS`;
  const results = await tryPorts(ssh, cluster.address, MEMBER_PORTS);
  const closed = results.filter(({ result }) => isIP(result) === 0);
  const address = wanted ?? results[0]?.result;
  if (closed.length > 0 || address === undefined) {
    const ports = closed.map(({ port, result }) => `${port} (${result})`).join(", ");
    throw new CommandError(
      `${ssh.destination} cannot reach ${cluster.destination} at ${cluster.address}, port ${ports}. ${advice}`,
    );
  }
  // Nothing listens on the new server yet, so a refusal is the expected answer.
  const [{ result } = { result: "" }] = await tryPorts(cluster.ssh, address, [PEER_PORT]);
  if (result === "ECONNREFUSED" || isIP(result) !== 0) return address;
  throw new CommandError(
    `${cluster.destination} cannot reach ${ssh.destination} at ${address}, port ${PEER_PORT} (${result}). ${advice}`,
  );
}

async function tryPorts(ssh: SshConnection, address: string, ports: readonly number[]) {
  const output = await ssh.runScript(`try ${address}`, connectScript(address, ports));
  return [...output.matchAll(/^(\d+) (\S+)$/gm)].map(([, port = "", result = ""]) => ({
    port,
    result,
  }));
}
