/**
 * Collects the data that a machine needs to join the control plane: its address, the cluster's
 * settings and the keys. Changes nothing in the cluster or on this machine.
 */
import { isApiError } from "@sagong/api";
import { type ControlPlaneSecrets, KEYS_PATH } from "@sagong/apiserver";
import { createBoxReader, type SealedBox } from "@sagong/client/pki";
import { RestConnection, RestObjectClient } from "@sagong/client/rest";
import { checkName, connectionTo, fetchSettings, serverAt, tokenOf } from "./bootstrap-client.js";
import type { ClusterSettings } from "./cluster-settings.js";
import { type DiscoveryDependencies, discoverCluster } from "./discover-cluster.js";
import { JoinError } from "./join-error.js";
import { ownAddress } from "./own-address.js";

export interface ControlPlaneOptions {
  /** host:port */
  readonly endpoint: string;
  readonly token: string | undefined;
  readonly hashes: readonly string[] | undefined;
  readonly nodeName: string;
  /** Address at which other machines reach this one. Default: the address with which it reaches the API server. */
  readonly address: string | undefined;
}

export interface FoundControlPlane extends ControlPlaneSecrets {
  /** Address of this machine. */
  readonly address: string;
  readonly settings: ClusterSettings;
}

/** Rejects with `JoinError`. */
export async function findControlPlane(
  { endpoint, hashes, nodeName, ...options }: ControlPlaneOptions,
  dependencies: DiscoveryDependencies,
): Promise<FoundControlPlane> {
  const token = tokenOf(options.token);
  const { signal } = dependencies;
  const info = await discoverCluster({ endpoint, token, hashes }, dependencies);
  const server = await serverAt(endpoint, info, dependencies);
  const text = `${token.id}.${token.secret}`;
  const connection = new RestConnection({ ...connectionTo({ ...info, server }), token: text });
  const client = new RestObjectClient(connection);
  try {
    const settings = await fetchSettings(endpoint, { client, signal });
    const address = options.address ?? (await ownAddress(server, dependencies));
    await checkName({ nodeName, address, endpoint }, { client, signal });
    return { ...(await fetchSecrets(endpoint, { connection, signal })), settings, address };
  } finally {
    await client.close();
  }
}

async function fetchSecrets(
  endpoint: string,
  { connection, signal }: { readonly connection: RestConnection; readonly signal: AbortSignal },
): Promise<ControlPlaneSecrets> {
  const reader = createBoxReader();
  const body = { publicKey: reader.publicKey };
  try {
    const answer = await connection.json({ method: "POST", path: KEYS_PATH, body, signal });
    return JSON.parse(reader.open(answer as SealedBox)) as ControlPlaneSecrets; // Its format.
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new JoinError(`Cannot join the control plane at ${endpoint}: ${error.message}`, {
      cause: error,
    });
  }
}
