/** Connections to the HTTPS servers of node agents, with the rules for their certificates. */
import { once } from "node:events";
import { connect, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { trustOptions } from "@sagong/base/real";
import { nodeUserName } from "@sagong/api/access";
import { CertificateAuthorities } from "../pki/certificate-authorities.ts";
import type { KeyPair } from "../pki/pki.ts";
import type { AgentAddress } from "./agent-address.ts";

/** The client certificate for node agents, and the settings to verify their certificates. */
export interface NodeClient extends KeyPair {
  /** The cluster's CA, which issues the certificates of Sagong's agents. */
  readonly ca: string;
  /**
   * Verification of Kubernetes' kubelets, as in kube-apiserver. They are verified with `ca`, or not
   * at all if `ca` is undefined. Default: kubelets need the same certificates as Sagong's agents.
   */
  readonly kubelets?: { readonly ca: string | undefined } | undefined;
}

type Certificates = Omit<NodeClient, "kubelets">;

/** The context of the last connection. Parsing its certificates takes longer than a handshake. */
let last: (Certificates & { readonly context: SecureContext }) | undefined;

function secureContextOf({ ca, cert, key }: Certificates): SecureContext {
  if (last?.ca !== ca || last.cert !== cert || last.key !== key)
    last = { ca, cert, key, context: createSecureContext({ ...trustOptions(ca), cert, key }) };
  return last.context;
}

/**
 * Connects to the agent. A certificate from the cluster's CA must belong to this node, even if
 * certificates from other CAs are accepted. The reason is that the address comes from the node's
 * status. The author of that status could name any server that trusts our certificate, even the API
 * server itself (CVE-2022-3294). The connection's `authorized` is false if the certificate was not
 * verified. Rejects with the system's error, or with the reason of `signal`.
 */
export async function connectToAgent(
  { host, port, nodeName, isKubelet }: AgentAddress,
  { ca, cert, key, kubelets }: NodeClient,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const trusted = isKubelet && kubelets ? kubelets.ca : ca;
  const rejectUnauthorized = trusted !== undefined;
  const secureContext = secureContextOf({ ca: trusted ?? ca, cert, key });
  const socket = connect({ host, port, secureContext, rejectUnauthorized }).setNoDelay();
  try {
    await once(socket, "secureConnect", { signal });
    const { raw, subject } = socket.getPeerCertificate();
    const isOfCluster =
      (socket.authorized && (trusted ?? ca) === ca) ||
      new CertificateAuthorities(ca).haveSigned(raw);
    if (!isOfCluster || subject.CN === nodeUserName(nodeName)) return socket;
    throw new Error(
      `${host}:${port} has the certificate of ${JSON.stringify(subject.CN)}, expected that of node ${JSON.stringify(nodeName)}`,
    );
  } catch (error) {
    socket.destroy();
    signal.throwIfAborted();
    throw error;
  }
}
