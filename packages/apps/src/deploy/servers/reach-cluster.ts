/** Reaches a cluster's API through an ssh tunnel to the first of its servers that answers. */
import { SSH_DESTINATION } from "@sagong/addons/annotations";
import { NODES } from "@sagong/api";
import { HEARTBEAT_TIMEOUT, WIREGUARD_KEY } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { ApiCalls, startDeadline } from "@sagong/client/objects";
import { type Kubeconfig, RestConnection } from "@sagong/client/rest";
import { CommandError } from "@sagong/client/session";
import { caCertHash } from "@sagong/orchestrator/joining";
import { CONTROL_PLANE_LABEL } from "@sagong/orchestrator/parts";
import { API_PORT } from "./open-api-tunnel.ts";
import type { ClusterNode, ExistingCluster } from "./plan-servers.ts";
import type { ServerFacts } from "./server-facts.ts";
import type { ServerPool } from "./server-pool.ts";
import { DIAGNOSE } from "./server-scripts.ts";
import type { SshConnection } from "./ssh-connection.ts";

export interface ReachedCluster extends ExistingCluster {
  readonly ssh: SshConnection;
  readonly facts: ServerFacts;
  /** The server's address in the cluster. */
  readonly address: string;
  readonly caHash: string;
  /** The administrator's access, through the tunnel. */
  readonly access: Kubeconfig;
}

export interface ServerContext {
  readonly pool: ServerPool;
  readonly io: Io;
}

/** Each API server's certificate has this name. */
export const API_SERVER_NAME = "kubernetes";
const ANSWER_MS = 20_000;

/** `problems` has one message for each server that was tried in vain. */
export async function reachCluster(
  destinations: readonly string[],
  caHash: string | undefined,
  context: ServerContext,
): Promise<{ readonly cluster?: ReachedCluster; readonly problems: readonly string[] }> {
  const problems: string[] = [];
  for (const destination of destinations) {
    try {
      return { cluster: await reachThrough(destination, caHash, context), problems };
    } catch (error) {
      context.io.signal.throwIfAborted();
      if (!(error instanceof CommandError)) throw error;
      problems.push(error.message);
    }
  }
  return { problems };
}

/** Runs a few requests as the administrator, with a timeout. */
export async function withAdminCalls<T>(
  { access, ssh }: Pick<ReachedCluster, "access" | "ssh">,
  io: Pick<Io, "err" | "signal">,
  work: (calls: ApiCalls) => Promise<T>,
): Promise<T> {
  const connection = new RestConnection(access);
  const limit = startDeadline(realClock(), { ms: ANSWER_MS, signal: io.signal });
  const onWarning = (text: string): void => io.err(`Warning: ${text}\n`);
  try {
    return await work(new ApiCalls(connection, { onWarning, signal: limit.signal }));
  } catch (error) {
    io.signal.throwIfAborted();
    await ssh.waitForCut();
    ssh.lost.throwIfAborted();
    if (ssh.tunnelProblem?.includes("prohibited"))
      throw new CommandError(
        `${ssh.destination}: its sshd forbids tunnels; expected AllowTcpForwarding yes`,
      );
    const cause = limit.hasPassed()
      ? `no answer within ${ANSWER_MS / 1000} s; it needs most of the servers`
      : (ssh.tunnelProblem ?? errorText(error));
    throw new CommandError(
      `${ssh.destination}: the API server fails: ${cause}${await readDiagnosis(ssh)}`,
    );
  } finally {
    limit.cancel();
    connection.close();
  }
}

export async function listNodes(calls: ApiCalls): Promise<readonly ClusterNode[]> {
  const { items } = await calls.list(NODES, {});
  // The resource determines the type.
  return (items as readonly Node[]).map(({ metadata, status }) => ({
    name: metadata?.name ?? "",
    address: status?.addresses?.find(({ type }) => type === "InternalIP")?.address,
    isReady: status?.conditions?.find(({ type }) => type === "Ready")?.status === "True",
    isControlPlane: metadata?.labels?.[CONTROL_PLANE_LABEL] !== undefined,
    isEncrypted: Boolean(metadata?.annotations?.[WIREGUARD_KEY]),
    hasHeartbeatTimeout: metadata?.annotations?.[HEARTBEAT_TIMEOUT] !== undefined,
    destination: metadata?.annotations?.[SSH_DESTINATION],
  }));
}

export function caHashOf({ machine }: ServerFacts): string | undefined {
  const ca = machine?.access?.caData;
  return ca === undefined ? undefined : caCertHash(ca);
}

async function reachThrough(
  destination: string,
  expected: string | undefined,
  { pool, io }: ServerContext,
): Promise<ReachedCluster> {
  const facts = await pool.inspect(destination);
  const ssh = await pool.connect(destination);
  const { machine } = facts;
  const caHash = caHashOf(facts);
  if (!machine?.access || caHash === undefined)
    throw new CommandError(`${destination}: it has no data of a cluster in ${facts.dataDir}`);
  if (expected !== undefined && caHash !== expected)
    throw new CommandError(`${destination}: it belongs to another cluster than before`);
  if (!facts.isRunning)
    throw new CommandError(
      `${destination}: sagong.service does not run${await readDiagnosis(ssh)}`,
    );
  const { caData, certData, keyData } = machine.access;
  const access: Kubeconfig = {
    server: `https://127.0.0.1:${await ssh.openTunnel(API_PORT)}`,
    tlsServerName: API_SERVER_NAME,
    caData,
    certData,
    keyData,
    namespace: "default",
    skipTlsVerify: false,
    objectServer: undefined,
    token: undefined,
  };
  const nodes = await withAdminCalls({ access, ssh }, io, listNodes);
  return { destination, ssh, facts, address: machine.address, caHash, access, nodes };
}

async function readDiagnosis(ssh: SshConnection): Promise<string> {
  const output = (await ssh.runScript("read the service's output", DIAGNOSE)).trim();
  return output === "" ? "" : `. The end of its output:\n  ${output.replaceAll(/\n+/g, "\n  ")}`;
}
