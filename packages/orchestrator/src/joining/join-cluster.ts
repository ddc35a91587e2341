/**
 * Makes a machine a node of the cluster: finds the cluster's CA, requests a certificate with a
 * bootstrap token, and reads the network settings. It only sends requests, and writes files in its
 * data folder.
 */
import { randomUUID, X509Certificate } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { type KeyPair, writeKubeconfig } from "@sagong/client/pki";
import { type Kubeconfig, loadKubeconfig } from "@sagong/client/rest";
import type { StepDependencies, WaitDependencies } from "../step-dependencies.ts";
import { checkNodesEncrypt, withBootstrapToken } from "./bootstrap-client.ts";
import { caCertHash, type ClusterInfo } from "./cluster-info.ts";
import { discoverCluster } from "./discover-cluster.ts";
import { JoinError, UnreachableError } from "./join-error.ts";
import {
  kubeconfigOf,
  type JoinedCluster,
  prepareFolder,
  readJoinedCluster,
  serversFileOf,
  writeJoinedCluster,
} from "./joined-cluster.ts";
import { findOwnAddress } from "./own-address.ts";
import { requestCertificate } from "./request-certificate.ts";

export interface JoinOptions {
  /** host:port; required for the first join. */
  readonly endpoint?: string | undefined;
  /** Required for the first join, and if the node's certificate has expired. */
  readonly token?: string | undefined;
  /** Allowed hashes of the CA's key. Undefined: any CA. */
  readonly hashes?: readonly string[] | undefined;
  /** Default: the name recorded in the data folder, or `hostname` if there is none. */
  readonly nodeName?: string | undefined;
  readonly hostname: string;
  /**
   * Address at which other machines reach the node. Default: the local address used to reach the
   * API server.
   */
  readonly address?: string | undefined;
  readonly dataDir: string;
  /** Whether the traffic of this machine's pods must be encrypted. Only the first join checks this. */
  readonly encrypt?: boolean | undefined;
}

export interface JoinedNode extends JoinedCluster {
  readonly config: Kubeconfig;
}

/** Continues with the certificate in the folder if there is one. Rejects with `JoinError`. */
export async function joinCluster(
  options: JoinOptions,
  dependencies: StepDependencies,
): Promise<JoinedNode> {
  const { dataDir, nodeName } = options;
  const known = readJoinedCluster(dataDir);
  if (!known) return joinWithToken(options, dependencies);
  if (nodeName !== undefined && nodeName !== known.nodeName) {
    throw new JoinError(
      `Cannot join as ${nodeName}: ${dataDir} and its certificate belong to node ${known.nodeName}; omit --node-name, or join with a token and another --data-dir`,
    );
  }
  const { endpoint = known.endpoint } = options;
  // The cluster at the new endpoint may have been restored from a backup. The other known servers
  // may still belong to the original cluster.
  if (endpoint !== known.endpoint) rmSync(serversFileOf(dataDir), { force: true });
  const config = readConfig(dataDir);
  const endMs = Date.parse(new X509Certificate(config.certData ?? "").validTo);
  if (endMs > dependencies.clock.wallMs()) {
    return resume(options, { ...known, endpoint, config }, dependencies);
  }
  if (options.token !== undefined) {
    const again = { ...options, endpoint, nodeName: known.nodeName, encrypt: undefined };
    return joinWithToken(again, dependencies);
  }
  throw new JoinError(
    `Cannot continue as node ${known.nodeName}: its certificate expired on ${new Date(endMs).toISOString()}; join again with --token`,
  );
}

/**
 * Resumes an existing membership. Does not wait for the cluster, so that the node's pods can run
 * while the cluster is unavailable.
 */
async function resume(
  { dataDir, address: wanted }: JoinOptions,
  known: JoinedNode,
  dependencies: StepDependencies,
): Promise<JoinedNode> {
  const { config, endpoint, nodeName } = known;
  const { caData: ca = "", certData: cert = "", keyData: key = "" } = config;
  let { address } = known;
  try {
    const found = await findRenewedCa({ endpoint, ca }, dependencies);
    address = wanted ?? (await findOwnAddress(found.server, dependencies));
    writeNodeKubeconfig(dataDir, nodeName, { ...found, pair: { cert, key } });
  } catch (error) {
    if (!(error instanceof UnreachableError)) throw error;
    dependencies.say(`${error.message}. Node ${nodeName} continues, and retries`);
  }
  const { config: _config, machineId = randomUUID(), ...others } = { ...known, address };
  const membership = { ...others, machineId };
  writeJoinedCluster(dataDir, membership);
  return { ...membership, config: readConfig(dataDir) };
}

/**
 * Asks the cluster for its address and its CA certificate, which may have been renewed. The CA's
 * key must be unchanged. Rejects like `discoverCluster()`.
 */
export async function findRenewedCa(
  { endpoint, ca }: { readonly endpoint: string; readonly ca: string },
  dependencies: WaitDependencies,
): Promise<ClusterInfo> {
  const found = await discoverCluster({ endpoint, hashes: [caCertHash(ca)] }, dependencies);
  const endMs = (pem: string): number => Date.parse(new X509Certificate(pem).validTo);
  return endMs(found.ca) > endMs(ca) ? found : { ...found, ca };
}

async function joinWithToken(
  options: JoinOptions,
  dependencies: StepDependencies,
): Promise<JoinedNode> {
  const { dataDir, endpoint, nodeName = options.hostname } = options;
  if (endpoint === undefined) {
    throw new JoinError(
      `Cannot join: ${dataDir} has not joined a cluster yet, expected HOST:PORT and --token; \`sagong token create --print-join-command\` on a machine of the cluster prints both`,
    );
  }
  const wanted = { ...options, endpoint, nodeName };
  return withBootstrapToken(wanted, dependencies, async ({ info, settings, address, client }) => {
    const pair = await requestCertificate({ nodeName }, { ...dependencies, client });
    if (options.encrypt) await checkNodesEncrypt(wanted, { ...info, pair }, dependencies.signal);
    prepareFolder(dataDir);
    writeNodeKubeconfig(dataDir, nodeName, { ...info, pair });
    const machineId = randomUUID();
    const membership = { format: 1, nodeName, endpoint, address, settings, machineId } as const;
    writeJoinedCluster(dataDir, membership);
    return { ...membership, config: readConfig(dataDir) };
  });
}

/** The folder must belong to a machine that has joined a cluster. */
export function readConfig(dataDir: string): Kubeconfig {
  const readFile = (path: string): string => readFileSync(path, "utf8");
  return loadKubeconfig({ path: kubeconfigOf(dataDir), readFile });
}

/** Writes the kubeconfig with the node's certificate. */
export function writeNodeKubeconfig(
  dataDir: string,
  nodeName: string,
  access: ClusterInfo & { readonly pair: KeyPair },
): void {
  writeKubeconfig(kubeconfigOf(dataDir), { ...access, user: `system:node:${nodeName}` });
}
