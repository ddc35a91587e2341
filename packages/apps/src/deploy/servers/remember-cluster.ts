/** Saves the access to a project's cluster, and says what its owner should know about the servers. */
import { join } from "node:path";
import { hostAndPort, SAGONG_VERSION } from "@sagong/base";
import { type KubeconfigFile, renewKubeconfig } from "@sagong/client/pki";
import type { Kubeconfig } from "@sagong/client/rest";
import { API_PORT } from "./open-api-tunnel.ts";
import { compareVersions } from "./plan-servers.ts";
import { API_SERVER_NAME, type ReachedCluster } from "./reach-cluster.ts";
import { SECURE_FLAGS, secureFlagsOf } from "./server-facts.ts";
import {
  environmentFlag,
  makeDeployFolder,
  type ServerList,
  writeServerList,
} from "./server-list.ts";
import { DATA_DIR } from "./server-scripts.ts";

interface RememberOptions {
  readonly folder: string;
  /** Undefined keeps the namespace of the kubeconfig. */
  readonly namespace: string | undefined;
  readonly say: (sentence: string) => void;
}

/** Resolves with the path of the kubeconfig. Each call renews its certificate. */
export async function rememberCluster(
  { destination, nodes, caHash, access, address, ssh, facts }: ReachedCluster,
  list: ServerList,
  { folder, namespace, say }: RememberOptions,
): Promise<string> {
  const servers = list.servers
    .filter(({ name }) => name === undefined || nodes.some((node) => node.name === name))
    .toSorted(
      (a, b) => Number(b.destination === destination) - Number(a.destination === destination),
    );
  await writeServerList(folder, { ...list, caHash, servers });
  const path = join(makeDeployFolder(folder, list.environment), "kubeconfig");
  // The address in the cluster may belong to a network that this computer does not reach.
  const host = (await ssh.resolveHost()) ?? address;
  const server = `https://${hostAndPort(host, API_PORT)}`;
  const sshServers = facts.serviceFlags?.includes("--firewall")
    ? servers.filter(({ name }) => name !== undefined).map((one) => one.destination)
    : undefined;
  renewKubeconfig(path, { ...adminKubeconfig(access), server, sshServers, namespace }, { say });
  return path;
}

export function adminKubeconfig(access: Kubeconfig): Omit<KubeconfigFile, "server"> {
  const { caData: ca = "", certData: cert = "", keyData: key = "" } = access;
  return { tlsServerName: API_SERVER_NAME, ca, user: "kubernetes-admin", pair: { cert, key } };
}

/** Undefined if the servers have the firewall and encryption. */
export function offerSecurity(
  { facts, nodes }: ReachedCluster,
  list: ServerList,
): string | undefined {
  const isEncrypted = nodes.every((node) => node.isEncrypted || !node.isControlPlane);
  if (isEncrypted && secureFlagsOf(facts).length === SECURE_FLAGS.length) return undefined;
  return `The servers lack Sagong's firewall or encryption. To close the ports of the API, the store, the node agent, DNS, metrics and the pods' tunnel to strangers, and to encrypt traffic between pods: sagong deploy --secure${environmentFlag(list)}`;
}

export function listWarnings(
  { destination, nodes, facts }: Pick<ReachedCluster, "destination" | "nodes" | "facts">,
  list: ServerList,
): readonly string[] {
  const { version = SAGONG_VERSION, serviceFlags = "" } = facts;
  const order = compareVersions(version, SAGONG_VERSION);
  const lacking = ["--public-ports", "--host-processes=never"].filter(
    (flag) => !serviceFlags.replaceAll("=", "").includes(flag.replace("=", "")),
  );
  const advice =
    order < 0
      ? "To upgrade the servers, add --upgrade-servers to `sagong deploy`"
      : `Install ${version} here`;
  return [
    ...nodes
      .filter(({ isReady }) => !isReady)
      .map(({ name, isControlPlane }) =>
        isControlPlane
          ? `the server ${name} is not ready. If it is lost for good, replace it: sagong deploy --replace ${name} root@HOST${environmentFlag(list)}. Or remove it: sagong deploy --remove ${name}${environmentFlag(list)}`
          : `the node ${name} is not ready`,
      ),
    ...list.servers
      .filter(({ name }) => name !== undefined && !nodes.some((node) => node.name === name))
      .map(
        (server) =>
          `${server.destination} was removed from the cluster, and leaves the list. Its folder ${DATA_DIR}/node/volumes may have the only copy of volumes. To add it again, first move that folder out of ${DATA_DIR}. Then run \`sagong uninstall\` on the server, and name it`,
      ),
    ...(order === 0
      ? []
      : [`${destination} has Sagong ${version}, and this is ${SAGONG_VERSION}. ${advice}`]),
    ...(lacking.length === 0
      ? []
      : [`the service on ${destination} lacks ${lacking.join(" and ")}`]),
  ];
}
