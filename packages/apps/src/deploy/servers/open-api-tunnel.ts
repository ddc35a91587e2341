/** Reaches the closed API of a kubeconfig through the first of its ssh servers that answers. */
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { startDeadline } from "@sagong/client/objects";
import { type Kubeconfig, KubeconfigError, RestConnection } from "@sagong/client/rest";
import { CommandError } from "@sagong/client/session";
import { hostOf } from "./named-server.ts";
import { SshConnection } from "./ssh-connection.ts";

export interface ApiTunnel {
  /** The caller closes it. */
  readonly ssh: SshConnection;
  readonly access: Kubeconfig;
}

export const API_PORT = 6443;
const ANSWER_MS = 10_000;

/** Uses the kubeconfig's own credentials, and needs no root on the server. */
export async function openApiTunnel(config: Kubeconfig, io: Io): Promise<ApiTunnel> {
  const { sshServers = [], path } = config;
  const invalid = sshServers.find((destination) => hostOf(destination) === undefined);
  if (invalid !== undefined)
    throw new KubeconfigError(
      `Cannot use kubeconfig ${path}: ssh server ${JSON.stringify(invalid)}: expected user@host, an alias of ssh, or ssh://user@host:port`,
    );
  const problems: string[] = [];
  for (const destination of sshServers) {
    let ssh: SshConnection | undefined;
    try {
      ssh = await SshConnection.open(destination, io);
      const access = { ...config, server: `https://127.0.0.1:${await ssh.openTunnel(API_PORT)}` };
      await requestVersion(access, io);
      return { ssh, access };
    } catch (error) {
      await ssh?.close();
      io.signal.throwIfAborted();
      const cause = ssh?.tunnelProblem ?? errorText(error);
      problems.push(ssh ? `${destination}: the API server fails: ${cause}` : cause);
    }
  }
  throw new CommandError([`no server of ${path} answers through ssh:`, ...problems].join("\n"));
}

async function requestVersion(access: Kubeconfig, io: Io): Promise<void> {
  const connection = new RestConnection(access);
  const limit = startDeadline(realClock(), { ms: ANSWER_MS, signal: io.signal });
  try {
    await connection.json({ method: "GET", path: "/version", signal: limit.signal });
  } finally {
    limit.cancel();
    connection.close();
  }
}
