/**
 * Requests a joined node's certificates, stores them in the node's folder, and renews them while
 * the node runs.
 */
import { X509Certificate } from "node:crypto";
import { ifFound, NODES } from "@sagong/api";
import { type Clock, delay, type Logger, type Random } from "@sagong/base";
import { currentCertificate, type ObjectClient, type ServingKeyPair } from "@sagong/client";
import { isMatchingPair, type KeyPair } from "@sagong/client/pki";
import type { NodeAgent } from "@sagong/node";
import { findRenewedCa, type JoinedNode, readConfig, writeNodeKubeconfig } from "./join-cluster.ts";
import { UnreachableError } from "./join-error.ts";
import { kubeconfigOf, readServingPair, writeServingPair } from "./joined-cluster.ts";
import { runRenewalLoop } from "./renew-certificate.ts";
import { requestCertificate } from "./request-certificate.ts";

export interface CertificateDependencies {
  readonly agent: Pick<NodeAgent, "renewCertificate">;
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const POLL_MS = 100;

/** The serving certificate of an earlier start. Undefined if it is damaged, expired or for another address. */
export function readServingCertificate(
  dataDir: string,
  { address, clock }: { readonly address: string; readonly clock: Clock },
): KeyPair | undefined {
  const pair = readServingPair(dataDir);
  if (!pair || !isMatchingPair(pair)) return undefined;
  const certificate = new X509Certificate(pair.cert);
  const isOurs = certificate.checkIP(address) !== undefined;
  return isOurs && Date.parse(certificate.validTo) > clock.wallMs() ? pair : undefined;
}

/**
 * Reads the node's certificate and the cluster's CA from the node's folder, for new connections.
 */
export function createNodeTlsReader(dataDir: string, { config }: JoinedNode): () => ServingKeyPair {
  const { caData: ca, certData: cert = "", keyData: key = "" } = config;
  return currentCertificate(kubeconfigOf(dataDir), { ca, cert, key }, () => readConfig(dataDir));
}

/** Serial numbers of the node's current certificates. */
export function nodeCertificateSerials(dataDir: string): readonly string[] {
  const pair = readServingPair(dataDir);
  const serving = pair && isMatchingPair(pair) ? pair.cert : undefined;
  return [readConfig(dataDir).certData, serving].flatMap((cert) =>
    cert === undefined ? [] : [new X509Certificate(cert).serialNumber],
  );
}

/** Returns the function that stops the renewal. */
export function startCertificateRenewal(
  dataDir: string,
  { nodeName, address, config, endpoint }: JoinedNode,
  dependencies: CertificateDependencies,
): () => Promise<void> {
  const { agent, client, clock, logger } = dependencies;
  const closing = new AbortController();
  const { signal } = closing;
  const { server, caData = "" } = config;
  let ca = caData;
  const say = (sentence: string): void => logger.warn(sentence);
  const around = { client, clock, signal, say };
  const renewClient = async (): Promise<string> => {
    const pair = await requestCertificate({ nodeName }, around);
    try {
      ({ ca } = await findRenewedCa({ endpoint, ca }, around));
    } catch (error) {
      // The current CA is valid for at least another year. The next renewal asks again.
      if (!(error instanceof UnreachableError)) throw error;
      say(error.message);
    }
    writeNodeKubeconfig(dataDir, nodeName, { server, ca, pair });
    return pair.cert;
  };
  const renewServer = async (): Promise<string> => {
    // The cluster only signs certificates for addresses in the node's status.
    while (!(await nodeHasAddress(address, nodeName, around))) await delay(clock, POLL_MS, signal);
    const pair = await requestCertificate({ nodeName, addresses: [address] }, around);
    writeServingPair(dataDir, pair);
    agent.renewCertificate({ ca, ...pair });
    return pair.cert;
  };
  const own = readServingCertificate(dataDir, { address, clock });
  const kept = [
    runRenewalLoop(
      { name: "client", cert: config.certData, renew: renewClient },
      { ...dependencies, signal },
    ),
    runRenewalLoop(
      { name: "server", cert: own?.cert, renew: renewServer },
      { ...dependencies, signal },
    ),
  ];
  return async () => {
    closing.abort(new Error("closed"));
    await Promise.all(kept);
  };
}

async function nodeHasAddress(
  address: string,
  name: string,
  { client, signal }: { readonly client: ObjectClient; readonly signal: AbortSignal },
): Promise<boolean> {
  const node = await ifFound(client.get(NODES, { name }, { signal }));
  return node?.status?.addresses?.some((one) => one.address === address) ?? false;
}
