/** Requests that a machine makes with a bootstrap token before it has joined the cluster. */
import { CONFIG_MAPS, ifFound, NODES } from "@sagong/api";
import { REAL_NODES, WIREGUARD_KEY } from "@sagong/api/extensions";
import { removeNodeCommand } from "@sagong/api/meta";
import type { ObjectClient } from "@sagong/client";
import { startDeadline } from "@sagong/client/objects";
import { type BootstrapToken, type KeyPair, parseBootstrapToken } from "@sagong/client/pki";
import { type Kubeconfig, RestConnection, RestObjectClient } from "@sagong/client/rest";
import type { WaitDependencies } from "../step-dependencies.ts";
import type { ClusterInfo } from "./cluster-info.ts";
import {
  type ClusterSettings,
  HOST_NETWORK,
  KUBEADM_CONFIG,
  KUBELET_CONFIG,
  readSettings,
} from "./cluster-settings.ts";
import { discoverCluster } from "./discover-cluster.ts";
import { JoinError } from "./join-error.ts";
import { findOwnAddress } from "./own-address.ts";

const ANSWER_MS = 5_000;

export interface BootstrapOptions {
  /** Address of the API server: `host:port`. */
  readonly endpoint: string;
  readonly token?: string | undefined;
  readonly hashes?: readonly string[] | undefined;
  readonly nodeName: string;
  /**
   * Address at which other machines reach this machine. Default: the local address used to reach
   * the API server.
   */
  readonly address?: string | undefined;
  /** Whether the traffic of this machine's pods must be encrypted. */
  readonly encrypt?: boolean | undefined;
}

interface Bootstrap {
  readonly info: ClusterInfo;
  readonly settings: ClusterSettings;
  /** Address of this machine. */
  readonly address: string;
  readonly connection: RestConnection;
  readonly client: ObjectClient;
}

/** Finds the cluster, checks that this machine can join it, and runs `work` with the token's rights. */
export async function withBootstrapToken<T>(
  { endpoint, hashes, nodeName, ...options }: BootstrapOptions,
  dependencies: WaitDependencies,
  work: (bootstrap: Bootstrap) => Promise<T>,
): Promise<T> {
  const token = tokenOf(options.token);
  const { signal } = dependencies;
  const found = await discoverCluster({ endpoint, token, hashes }, dependencies);
  const info = { ...found, server: await chooseServerUrl(endpoint, found, dependencies) };
  const text = `${token.id}.${token.secret}`;
  const connection = new RestConnection({ ...kubeconfigFor(info), token: text });
  const client = new RestObjectClient(connection);
  try {
    const settings = await fetchSettings(endpoint, { client, signal });
    const address = options.address ?? (await findOwnAddress(info.server, dependencies));
    await checkNodeNameFree({ nodeName, address, endpoint }, { client, signal });
    return await work({ info, settings, address, connection, client });
  } finally {
    await client.close();
  }
}

/**
 * Returns the API server's URL. Uses the given endpoint if the server's certificate is valid for
 * it. Otherwise uses the address that the cluster publishes, which may belong to a lost machine.
 */
async function chooseServerUrl(
  endpoint: string,
  info: ClusterInfo,
  { clock, signal }: WaitDependencies,
): Promise<string> {
  const server = `https://${endpoint}`;
  using limit = startDeadline(clock, { ms: ANSWER_MS, signal });
  using connection = new RestConnection(kubeconfigFor({ ...info, server }));
  try {
    await connection.json({ method: "GET", path: "/version", signal: limit.signal });
    return server;
  } catch {
    signal.throwIfAborted();
    return info.server; // The server is behind another name or a forwarded port, so its certificate has another name.
  }
}

/**
 * Rejects if a node has no WireGuard key, because the traffic with it would be in clear text. A token
 * may not list nodes, so this needs a node's certificate.
 */
export async function checkNodesEncrypt(
  { nodeName, endpoint }: BootstrapOptions,
  { server, ca, pair }: ClusterInfo & { readonly pair: KeyPair },
  signal: AbortSignal,
): Promise<void> {
  const config = { ...kubeconfigFor({ server, ca }), certData: pair.cert, keyData: pair.key };
  const client = new RestObjectClient(new RestConnection(config));
  const { items } = await client
    .list(NODES, { labelSelector: REAL_NODES, signal })
    .finally(() => client.close());
  const plain = items.filter(({ metadata, status }) => {
    if (metadata.name === nodeName || metadata.annotations?.[WIREGUARD_KEY]) return false;
    // A node that is joining publishes its key before it becomes ready.
    return status?.conditions?.some((one) => one.type === "Ready" && one.status !== "False");
  });
  if (plain.length === 0) return;
  const names = plain.map(({ metadata }) => metadata.name).join(", ");
  throw new JoinError(
    `Cannot join ${endpoint} with encryption: there is no WireGuard key on ${names}; start these nodes with --encrypt, which \`sagong start\` does not have, or send the traffic of pods in clear text with --no-encrypt`,
  );
}

function tokenOf(text: string | undefined): BootstrapToken {
  const token = text === undefined ? undefined : parseBootstrapToken(text);
  if (token) return token;
  const found = text === undefined ? "none" : `"${text}"`;
  throw new JoinError(`--token: expected one such as abcdef.0123456789abcdef, found ${found}`);
}

interface RequestContext {
  readonly client: ObjectClient;
  readonly signal: AbortSignal;
}

/**
 * Rejects if this machine's pods and the cluster's other pods would be unable to reach each other.
 */
async function fetchSettings(
  endpoint: string,
  { client, signal }: RequestContext,
): Promise<ClusterSettings> {
  const [kubeadm, kubelet] = await Promise.all([
    ifFound(client.get(CONFIG_MAPS, KUBEADM_CONFIG, { signal })),
    ifFound(client.get(CONFIG_MAPS, KUBELET_CONFIG, { signal })),
  ]);
  if (!kubeadm || !kubelet) {
    throw new JoinError(
      `Cannot join ${endpoint}: the cluster has no ${kubeadm ? "kubelet-config" : "kubeadm-config"} in kube-system; the next \`sagong start\` creates it`,
    );
  }
  const settings = readSettings(kubeadm, kubelet);
  if (settings.podIps !== undefined) return settings;
  throw new JoinError(`Cannot join ${endpoint}: ${HOST_NETWORK}`);
}

/**
 * Rejects if another machine has this node name. A machine that has lost its folder is recognized
 * by its address, and may reuse its name.
 */
async function checkNodeNameFree(
  { nodeName, address, endpoint }: Record<"nodeName" | "address" | "endpoint", string>,
  { client, signal }: RequestContext,
): Promise<void> {
  const node = await ifFound(client.get(NODES, { name: nodeName }, { signal }));
  const known = node?.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  if (!node || known === undefined || known === address) return;
  throw new JoinError(
    `Cannot join ${endpoint} as ${nodeName}: the machine at ${known} has this name; choose another with --node-name, or if that machine is gone: ${removeNodeCommand(node)}`,
  );
}

function kubeconfigFor({ server, ca: caData }: ClusterInfo): Kubeconfig {
  return {
    server,
    caData,
    objectServer: undefined,
    namespace: "default",
    skipTlsVerify: false,
    certData: undefined,
    keyData: undefined,
    token: undefined,
  };
}
