/**
 * Collects the data that a machine needs to join the control plane: its address, the cluster's
 * settings and the keys. Adds no node or member to the cluster, and changes nothing on this machine.
 */
import { isApiError } from "@sagong/api";
import { type ControlPlaneSecrets, KEYS_PATH } from "@sagong/apiserver";
import { createBoxRecipient, type SealedBox } from "@sagong/client/pki";
import type { RestConnection } from "@sagong/client/rest";
import type { StepDependencies } from "../step-dependencies.ts";
import {
  type BootstrapOptions,
  checkNodesEncrypt,
  withBootstrapToken,
} from "./bootstrap-client.ts";
import type { ClusterSettings } from "./cluster-settings.ts";
import { JoinError } from "./join-error.ts";
import { requestCertificate } from "./request-certificate.ts";

export interface FoundControlPlane extends ControlPlaneSecrets {
  /** Address of this machine. */
  readonly address: string;
  readonly settings: ClusterSettings;
}

/** Rejects with `JoinError`. */
export function findControlPlane(
  options: BootstrapOptions,
  dependencies: StepDependencies,
): Promise<FoundControlPlane> {
  return withBootstrapToken(options, dependencies, async (bootstrap) => {
    const { info, connection, client, settings, address } = bootstrap;
    const secrets = await fetchSecrets(options.endpoint, { ...dependencies, connection });
    if (options.encrypt) {
      const { nodeName } = options;
      const pair = await requestCertificate({ nodeName }, { ...dependencies, client });
      await checkNodesEncrypt(options, { ...info, pair }, dependencies.signal);
    }
    return { ...secrets, settings, address };
  });
}

async function fetchSecrets(
  endpoint: string,
  { connection, signal }: { readonly connection: RestConnection; readonly signal: AbortSignal },
): Promise<ControlPlaneSecrets> {
  const reader = createBoxRecipient();
  const body = { publicKey: reader.publicKey };
  try {
    const answer = await connection.json({ method: "POST", path: KEYS_PATH, body, signal });
    return JSON.parse(reader.open(answer as SealedBox)) as ControlPlaneSecrets; // The server seals this type.
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new JoinError(`Cannot join the control plane at ${endpoint}: ${error.message}`, {
      cause: error,
    });
  }
}
